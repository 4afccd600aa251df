# Runs `pulumi up` for each stack that a merge affects, after a reviewer approves it. The GitHub environment with the
# same name as the stack defines the reviewers (Settings > Environments > Required reviewers), and holds the stack's
# secrets and variables. You can copy this workflow to your project.
name: up
on:
  push:
    branches: [main]
permissions: {}
jobs:
  stacks:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: read
    outputs:
      stacks: ${{ steps.touched.outputs.stacks }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
          fetch-depth: 0 # a push may have many commits
      - id: touched
        env:
          BEFORE: ${{ github.event.before }}
        run: echo "stacks=$(.github/stacks.sh "$BEFORE")" >>"$GITHUB_OUTPUT"

  up:
    needs: stacks
    if: needs.stacks.outputs.stacks != '[]'
    runs-on: ubuntu-24.04 # or a self-hosted runner; the runner must reach the machines over SSH
    timeout-minutes: 350 # long enough to avoid interrupting an update, although the next run would resume it
    permissions:
      contents: read
      id-token: write # for OIDC login to the cloud, so that no access key is stored
    strategy:
      fail-fast: false
      matrix:
        stack: ${{ fromJSON(needs.stacks.outputs.stacks) }}
    environment: ${{ matrix.stack }}
    # Only one update of a stack runs at a time. GitHub keeps only the newest waiting run, which includes the commits of
    # the older waiting runs.
    concurrency:
      group: stack-${{ matrix.stack }}
      cancel-in-progress: false
    env:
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
      - uses: pulumi/actions@8582a9e8cc630786854029b4e09281acd6794b58 # v6.6.1; without a command, only installs Pulumi
      - if: vars.AWS_ROLE != ''
        uses: aws-actions/configure-aws-credentials@8df5847569e6427dd6c4fb1cf565c83acfa8afa7 # v6.0.0
        with:
          role-to-assume: ${{ vars.AWS_ROLE }}
          aws-region: ${{ vars.AWS_REGION }}
          role-duration-seconds: 21600 # the credentials must stay valid until the job's timeout
      - run: pulumi up --stack "$STACK" --yes --skip-preview --non-interactive
        env:
          STACK: ${{ matrix.stack }}
