#!/usr/bin/env bash
# Recognizes the errors of admission webhooks. Sourced, never run.
# lint: requires begun  # a local variable of `poll`

# The API server's errors for an admission webhook that is down or that denies a request.
EXPLAIN_WEBHOOK='failed calling webhook|admission webhook .* denied'
# A webhook may take 30 s. If the request times out earlier, the error does not name the webhook.
# shellcheck disable=SC2034  # used by the scripts that load this library
EXPLAIN_WEBHOOK_TIMEOUT=35

# explain_webhook [ERROR]: prints advice if a webhook caused ERROR, by default the error of the polled command. The
# cause is permanent after 30 s, which is enough for a webhook whose pod is only moving to a different node.
# shellcheck disable=SC2154,SC2120  # `poll` sets `seen` and `begun`
explain_webhook() {
  [[ ${1:-$seen} =~ $EXPLAIN_WEBHOOK ]] || return 0
  echo "repair or delete that webhook, or exempt this object from it, then run the command again"
  [ $((SECONDS - begun)) -lt 30 ] || return "$CAUSE_PERMANENT"
}
