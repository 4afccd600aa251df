# Creates the stacked AWS example on real AWS, resizes it, and destroys it. It costs money, so it starts only by hand.
# docs/reference/testing.md lists its settings.
name: aws
on:
  workflow_dispatch:
permissions: {}
concurrency:
  group: aws
defaults:
  run:
    shell: bash
env:
  # The state is in a bucket, so that the job `destroy` also works after a lost runner, and can be run again.
  PULUMI_BACKEND_URL: ${{ vars.AWS_TEST_BACKEND_URL }}
  PULUMI_DIY_BACKEND_GZIP: "true"
  PULUMI_STACK: test-${{ github.run_id }}
jobs:
  create:
    runs-on: ubuntu-24.04
    timeout-minutes: 110
    permissions:
      contents: read
      id-token: write
    env:
      PULUMI_CONFIG_PASSPHRASE: ${{ secrets.AWS_TEST_PASSPHRASE }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 24
      - uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0; without a command, only installs Pulumi
        with:
          pulumi-version: 3.281.0
      - run: npm ci && npm link
      - uses: aws-actions/configure-aws-credentials@8df5847569e6427dd6c4fb1cf565c83acfa8afa7 # v6.0.0
        with:
          role-to-assume: ${{ vars.AWS_TEST_ROLE }}
          role-duration-seconds: 7200
          aws-region: eu-central-1
      - name: Create the stack
        run: |
          cp stacks/Pulumi.aws.example.yaml "stacks/Pulumi.$PULUMI_STACK.yaml"
          pulumi stack init "$PULUMI_STACK"
          address=$(curl -fsS https://checkip.amazonaws.com)
          pulumi config set --path 'machines.bastion.allowedCidrs[0]' "$address/32"
          pulumi config set --path cluster.protect false
      - run: pulumi up --yes
      - run: kubeadm-ha status
      - name: Resize all nodes
        run: |
          pulumi config set --path machines.instanceTypes.controlPlane m6a.large
          pulumi config set --path machines.instanceTypes.worker m6a.large
          pulumi up --yes
      - run: kubeadm-ha status

  destroy:
    needs: create
    if: always()
    runs-on: ubuntu-24.04
    timeout-minutes: 55
    permissions:
      contents: read
      id-token: write
    env:
      PULUMI_CONFIG_PASSPHRASE: ${{ secrets.AWS_TEST_PASSPHRASE }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0; without a command, only installs Pulumi
        with:
          pulumi-version: 3.281.0
      - uses: aws-actions/configure-aws-credentials@8df5847569e6427dd6c4fb1cf565c83acfa8afa7 # v6.0.0
        with:
          role-to-assume: ${{ vars.AWS_TEST_ROLE }}
          aws-region: eu-central-1
      - name: Remove the lock of a cancelled update
        run: pulumi cancel --yes
      - run: pulumi destroy --yes --skip-preview --continue-on-error --remove
