# Comments on each pull request with a plan for every stack that the pull request affects. kubeadm-ha's
# docs/integrations.md explains the setup.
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
          fetch-depth: 2 # HEAD is a merge commit, and its first parent is the base branch
      - id: touched
        run: |
          stacks=$(.github/stacks.sh HEAD^1)
          echo "stacks=$stacks" >>"$GITHUB_OUTPUT"

  preview:
    needs: stacks
    # A pull request from a fork has no access to secrets or to the cloud.
    if: needs.stacks.outputs.stacks != '[]' && github.event.pull_request.head.repo.full_name == github.repository
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      id-token: write # for OIDC login to the cloud, so that no access key is stored
      pull-requests: write # for the comment
    strategy:
      fail-fast: false
      matrix:
        stack: ${{ fromJSON(needs.stacks.outputs.stacks) }}
    concurrency:
      group: preview-${{ github.event.number }}-${{ matrix.stack }}
      cancel-in-progress: true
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

  # A pull request from a fork has no access to the state or to secrets. This job previews only its configuration, and
  # writes the plan to the summary of the workflow run.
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
      - run: npm ci --ignore-scripts
      - run: npm run build --if-present
      - uses: ./.github/actions/pulumi
      - name: Create an empty stack without secrets
        run: |
          file=$(.github/stacks.sh --file "$STACK")
          node .github/without-secrets.mjs "$file"
          pulumi stack init "$STACK"
      - uses: ./.github/actions/preview
        with:
          stack: ${{ matrix.stack }}
