# shellcheck shell=bash disable=SC2034
# The versions and paths of the emulated AWS. Sourced.

# shellcheck source=lab/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
export STACK=${STACK:-lab-aws}

# These versions are not in versions.sh, because any change to that file rebuilds the offline installation bundle.
MOTO=5.2.1
PULUMI_AWS=7.48.0
TERRAFORM_AWS=6.46.0

AWS_MOTO=$CACHE/aws/moto-$MOTO
AWS_PROVIDER=$CACHE/aws/provider-$PULUMI_AWS-$TERRAFORM_AWS
AWS_STATE=$(aws_state "$STACK")

# These addresses are reserved for documentation. The examples allow 203.0.113.0/24 on their bastion.
AWS_ROUTER=192.0.2.1
AWS_CLIENT=203.0.113.10

aws_image() { echo "localhost/kubeadm-ha-instance:$(key "$LAB/machine" "$LAB/aws/instance")"; }

# aws_process: prints the ID of the process that owns the stack's network namespace. Fails if it is not running.
aws_process() {
  local pid
  pid=$(cat "$AWS_STATE/pid" 2>/dev/null) && grep -qsaF "$AWS_STATE" "/proc/$pid/cmdline" && echo "$pid"
}

# The command that runs a TypeScript file without compiling the project.
TYPESCRIPT=(node -r "$ROOT/node_modules/ts-node/register/transpile-only")
