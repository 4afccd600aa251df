# Says in each pull request what it would do to the clusters of the stacks that it touches. Meant to be copied: with your
# own project in place of this one, `npm ci` and the stacks' files are all that it needs of it.
name: preview
on: pull_request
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
          fetch-depth: 2 # the commit is a merge, whose first parent is what was before
      - id: touched
        run: echo "stacks=$(.github/stacks.sh HEAD^1)" >>"$GITHUB_OUTPUT"

  preview:
    needs: stacks
    # What comes from a fork gets neither secrets nor a way into the cloud.
    if: needs.stacks.outputs.stacks != '[]' && github.event.pull_request.head.repo.full_name == github.repository
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      id-token: write # the cloud trusts this run by it, and no key is kept here
      pull-requests: write # for the comment
    strategy:
      fail-fast: false
      matrix:
        stack: ${{ fromJSON(needs.stacks.outputs.stacks) }}
    concurrency:
      group: preview-${{ github.event.number }}-${{ matrix.stack }}
      cancel-in-progress: true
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
      - run: npm ci --ignore-scripts && node tools/build/compile.js
      - uses: pulumi/actions@8582a9e8cc630786854029b4e09281acd6794b58 # v6.6.1; without a command it installs Pulumi
      - if: vars.AWS_PREVIEW_ROLE != ''
        uses: aws-actions/configure-aws-credentials@8df5847569e6427dd6c4fb1cf565c83acfa8afa7 # v6.0.0
        with:
          role-to-assume: ${{ vars.AWS_PREVIEW_ROLE }} # one that reads: the state, and what the preview asks of AWS
          aws-region: ${{ vars.AWS_REGION }}
      - uses: ./.github/actions/preview
        with:
          stack: ${{ matrix.stack }}
          command: node dist/cli/main.js

  # What comes from a fork has no state and no secrets: it gets a plan of its configuration alone, in the run's summary.
  configuration:
    needs: stacks
    if: needs.stacks.outputs.stacks != '[]' && github.event.pull_request.head.repo.full_name != github.repository
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
    strategy:
      fail-fast: false
      matrix:
        stack: ${{ fromJSON(needs.stacks.outputs.stacks) }}
    env:
      PULUMI_BACKEND_URL: file://${{ github.workspace }}/..
      PULUMI_CONFIG_PASSPHRASE: ""
      STACK: ${{ matrix.stack }}
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 24
      - run: npm ci --ignore-scripts && node tools/build/compile.js
      - uses: pulumi/actions@8582a9e8cc630786854029b4e09281acd6794b58 # v6.6.1; without a command it installs Pulumi
      - run: node .github/without-secrets.mjs "stacks/Pulumi.$STACK.yaml" && pulumi stack init "$STACK"
      - uses: ./.github/actions/preview
        with:
          stack: ${{ matrix.stack }}
          command: node dist/cli/main.js
