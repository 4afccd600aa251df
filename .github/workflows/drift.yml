# Checks every night that each stack and its cloud resources match the main branch. Differences are reported in an
# issue, which later runs update, and close when no differences remain. Drift on the machines fails the job.
# kubeadm-ha's docs/integrations.md explains the setup.
name: drift
on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:
permissions: {}
jobs:
  stacks:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: read
    outputs:
      stacks: ${{ steps.all.outputs.stacks }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - id: all
        run: |
          stacks=$(.github/stacks.sh)
          echo "stacks=$stacks" >>"$GITHUB_OUTPUT"

  drift:
    needs: stacks
    if: needs.stacks.outputs.stacks != '[]'
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      id-token: write # for OIDC login to the cloud, so that no access key is stored
      issues: write
    strategy:
      fail-fast: false
      matrix:
        stack: ${{ fromJSON(needs.stacks.outputs.stacks) }}
    env:
      PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
      PULUMI_ORGANIZATION: ${{ vars.PULUMI_ORGANIZATION }}
      PULUMI_BACKEND_URL: ${{ vars.PULUMI_BACKEND_URL }}
      PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 24
      - run: npm ci --ignore-scripts
      - run: npm run build --if-present
      - uses: ./.github/actions/pulumi
      - if: vars.AWS_PREVIEW_ROLE != ''
        uses: aws-actions/configure-aws-credentials@8df5847569e6427dd6c4fb1cf565c83acfa8afa7 # v6.0.0
        with:
          role-to-assume: ${{ vars.AWS_PREVIEW_ROLE }} # needs read access to the state and the AWS resources
          aws-region: ${{ vars.AWS_REGION }}
      - uses: ./.github/actions/preview
        with:
          stack: ${{ matrix.stack }}
          drift: true
      # This step needs SSH access to the machines. If the runner has none, set the variable MACHINE_DRIFT to false.
      - name: Compare the machines with what the stack last applied
        if: ${{ !cancelled() && vars.MACHINE_DRIFT != 'false' }}
        shell: bash
        env:
          STACK: ${{ matrix.stack }}
          SSH_PRIVATE_KEY: ${{ secrets.SSH_PRIVATE_KEY }}
        run: .github/with-ssh-agent.sh npx --no kubeadm-ha repair --stack "$STACK"
