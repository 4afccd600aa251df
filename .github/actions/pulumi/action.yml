name: Set up Pulumi
description: Installs the Pulumi CLI, and selects the Pulumi Cloud organization if PULUMI_ORGANIZATION is set
runs:
  using: composite
  steps:
    - uses: pulumi/actions@8e5e406f4007fca908480587cb9893c07090f58d # v7.0.0; without a command, only installs Pulumi
      with:
        pulumi-version: 3.281.0
    - shell: bash
      run: |
        if [ -z "${PULUMI_BACKEND_URL:-}${PULUMI_ACCESS_TOKEN:-}" ]; then
          echo "::error::Set the secret PULUMI_ACCESS_TOKEN for Pulumi Cloud, or the variable PULUMI_BACKEND_URL."
          exit 1
        fi
        if [ -n "${PULUMI_ORGANIZATION:-}" ]; then
          pulumi login --non-interactive --default-org "$PULUMI_ORGANIZATION"
        fi
