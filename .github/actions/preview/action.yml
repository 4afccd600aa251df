name: Preview a stack
description: Previews a Pulumi stack and explains what the update would do to its clusters
inputs:
  stack:
    description: The name of the stack to preview
    required: true
  directory:
    description: The directory of the Pulumi project. Its packages must already be installed
    default: .
  command:
    description: The command that runs the kubeadm-ha CLI
    default: npx --no kubeadm-ha
  drift:
    description: >-
      Set to true to detect drift. The preview then refreshes the resources and reports differences in an issue, which
      is closed when no differences remain. If false, the plan is posted as a pull request comment
    default: "false"
  token:
    description: The GitHub token for the comment or issue. It needs write permission for pull-requests or issues
    default: ${{ github.token }}
runs:
  using: composite
  steps:
    - id: preview
      shell: bash
      working-directory: ${{ inputs.directory }}
      env:
        STACK: ${{ inputs.stack }}
        COMMAND: ${{ inputs.command }}
        DRIFT: ${{ inputs.drift }}
        ACTION: ${{ github.action_path }}
      run: |
        # shellcheck disable=SC2086 # COMMAND must be split into words
        "$ACTION/preview.sh" "$STACK" "$RUNNER_TEMP/preview-$STACK" $COMMAND
    - if: always() && steps.preview.outcome != 'skipped'
      shell: bash
      env:
        STACK: ${{ inputs.stack }}
        TOKEN: ${{ inputs.token }}
        DRIFT: ${{ inputs.drift }}
        # Empty for a pull request from a fork, because its token is read-only and cannot post a comment.
        PULL_REQUEST: ${{ github.event.pull_request.head.repo.full_name == github.repository && github.event.pull_request.number || '' }}
        ACTION: ${{ github.action_path }}
      run: node "$ACTION/say.mjs" "$STACK" "$RUNNER_TEMP/preview-$STACK"
