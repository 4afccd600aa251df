# Runs `pulumi up` for each stack that a merge affects, or for one stack on request. The GitHub environment with the
# same name as the stack defines the reviewers, and holds the stack's secrets and variables.
# kubeadm-ha's docs/integrations.md explains the setup.
name: up
on:
  push:
    branches: [main]
  workflow_dispatch:
    inputs:
      stack:
        description: The stack to update
        required: true
      unlock:
        description: First release the lock of an interrupted update. Make sure that nobody else is updating the stack
        type: boolean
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
      # This job has no environment, so it sees only the variables of the repository and the organization.
      - name: Check that only environments allow deployment
        env:
          DEPLOY_ON_MERGE: ${{ vars.DEPLOY_ON_MERGE }}
        run: |
          if [ -n "$DEPLOY_ON_MERGE" ]; then
            echo "::error::DEPLOY_ON_MERGE is set for the whole repository. Set it only in each stack's environment."
            exit 1
          fi
      - id: touched
        env:
          BEFORE: ${{ github.event.before }}
          STACK: ${{ inputs.stack }}
        run: |
          if [ -n "$STACK" ]; then set -- --only "$STACK"; else set -- "$BEFORE"; fi
          stacks=$(.github/stacks.sh "$@")
          echo "stacks=$stacks" >>"$GITHUB_OUTPUT"

  up:
    needs: stacks
    if: needs.stacks.outputs.stacks != '[]'
    runs-on: ubuntu-24.04 # or a self-hosted runner; the runner must reach the machines over SSH
    timeout-minutes: 350 # an interrupted update leaves the stack locked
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
      PULUMI_ACCESS_TOKEN: ${{ secrets.PULUMI_ACCESS_TOKEN }}
      PULUMI_ORGANIZATION: ${{ vars.PULUMI_ORGANIZATION }}
      PULUMI_BACKEND_URL: ${{ vars.PULUMI_BACKEND_URL }}
      PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
      # A self-managed backend uploads the whole state for every step. Compression almost halves those uploads.
      PULUMI_DIY_BACKEND_GZIP: "true"
      # More frequent garbage collection saves a quarter of Pulumi's memory on a large stack.
      GOGC: "40"
      STACK: ${{ matrix.stack }}
    steps:
      # GitHub creates a missing environment without rules, and most plans have no reviewers for private repositories.
      - name: Check that this update is approved
        env:
          DEPLOY_ON_MERGE: ${{ vars.DEPLOY_ON_MERGE }}
        run: |
          if [ "$GITHUB_REF" != refs/heads/main ]; then
            echo "::error::$STACK was not updated, because only the branch main can be deployed."
            exit 1
          elif [ "$GITHUB_EVENT_NAME" != workflow_dispatch ] && [ "$DEPLOY_ON_MERGE" != true ]; then
            echo "::error::$STACK was not updated. Run this workflow manually, or give the environment $STACK" \
              "required reviewers and the variable DEPLOY_ON_MERGE=true."
            exit 1
          fi
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        with:
          persist-credentials: false
      - uses: actions/setup-node@53b83947a5a98c8d113130e565377fae1a50d02f # v6.3.0
        with:
          node-version: 24
      - run: npm ci --ignore-scripts
      - run: npm run build --if-present
      - uses: ./.github/actions/pulumi
      - if: vars.AWS_ROLE != ''
        uses: aws-actions/configure-aws-credentials@8df5847569e6427dd6c4fb1cf565c83acfa8afa7 # v6.0.0
        with:
          role-to-assume: ${{ vars.AWS_ROLE }}
          aws-region: ${{ vars.AWS_REGION }}
          role-duration-seconds: ${{ vars.AWS_SESSION_SECONDS || 3600 }} # at most the role's MaxSessionDuration
      - name: Update the stack
        env:
          UNLOCK: ${{ inputs.unlock }}
          SSH_PRIVATE_KEY: ${{ secrets.SSH_PRIVATE_KEY }}
        run: |
          if [ "$UNLOCK" = true ]; then
            # Pulumi Cloud reports an error if its lock has already expired. If a lock remains, the refresh fails.
            pulumi cancel --stack "$STACK" --yes || true
            pulumi refresh --stack "$STACK" --clear-pending-creates --yes --non-interactive
          fi
          # With --skip-preview, Pulumi may replace cloud instances before a safety check refuses the change.
          .github/with-ssh-agent.sh pulumi up --stack "$STACK" --yes --non-interactive || {
            echo "::notice::If an interrupted update has left $STACK locked, run this workflow manually with 'unlock'."
            exit 1
          }
