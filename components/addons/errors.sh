#!/usr/bin/env bash
# Classifies and prints kubectl's errors for an add-on. Sourced, never run.
# Input: the empty file secret, if the manifest may contain secrets.
# shellcheck disable=SC2034  # the scripts that load this library read these variables

# A file with kubectl's last errors.
ERRORS=$INPUT/errors
# Errors that a retry cannot fix.
ERRORS_FINAL='is invalid|error parsing|unable to decode|failed to create typed patch|denied (the )?request'
ERRORS_FINAL+='|no objects passed|resource name may not be empty|cannot use generate name|violates PodSecurity'
# Errors that end only if something creates the namespace or the CRD.
ERRORS_MISSING='namespaces "[^"]*" not found|no matches for kind "[^"]*" in version "[^"]*"'

# The parts of an error that name objects, fields and causes, but quote no value.
ERRORS_SAFE="$ERRORS_MISSING"'|(failed calling|admission) webhook "[a-z0-9.-]+"( denied the request)?'
ERRORS_SAFE+='|[A-Za-z0-9.]+ "[a-z0-9.:-]+" is (invalid|forbidden)|field is immutable|is being terminated'
ERRORS_SAFE+='|[a-z][][A-Za-z0-9_./-]*: (Invalid|Required|Unsupported|Duplicate) value|illegal base64 data'
ERRORS_SAFE+='|failed to create typed patch object \([^)]*\)|yaml: line [0-9]+|Object .Kind. is missing'
ERRORS_SAFE+='|\.[][A-Za-z0-9_.="-]+: (field not declared in schema|expected (string|list|map|numeric|boolean))'

# errors_match PATTERN: ignores kubectl's warnings.
errors_match() {
  grep -v '^Warning: ' "$ERRORS" | grep -E "$1" >/dev/null
}

errors_print() {
  local lines safe
  lines=$(grep -v '^Warning: ' "$ERRORS" | sed "s|$INPUT/||g") || true
  if [ -f "$INPUT/secret" ]; then
    safe=$(grep -oE "$ERRORS_SAFE" <<<"$lines" | awk '!seen[$0]++ && ++count <= 6 { printf "%s; ", $0 }') || true
    echo "${safe}the full error may contain secrets, and is in $ERRORS on $(hostname)"
  else
    # The cause follows the rejected value, which can be a whole pod template.
    sed -E '6,$d; s/^(.{300}).{9,}(.{200})$/\1 ... \2/' <<<"$lines"
  fi
}

# Prints what the user can do about the errors.
errors_advice() {
  if errors_match 'namespaces "[^"]*" not found'; then
    echo "set the add-on's namespace, which creates it, or add the Namespace to a manifest; then run 'pulumi up'"
  elif errors_match 'no matches for kind'; then
    echo "correct the apiVersion and the kind, or install the CRD in this or an earlier add-on; then run 'pulumi up'"
  elif errors_match 'immutable|updates to .* are forbidden'; then
    echo "revert the change, or save the object's data and delete the object; then run 'pulumi up'"
  else
    echo "correct its manifest, then run 'pulumi up'"
  fi
}
