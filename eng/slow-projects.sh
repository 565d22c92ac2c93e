# shellcheck shell=bash
# Sourced by scripts/test.sh and eng/checks.sh.

# Every test of these projects needs a compiler, a browser or other processes, which take long to start. scripts/test.sh runs them only with
# --all or if they are named, and CI runs them in a check of their own.
# shellcheck disable=SC2034 # The scripts that source this file read the variable.
readonly SLOW_PROJECTS=(Swim.{Analyzers,Browser,Conformance,SingleSignOn}.Tests)
