#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The arguments of the container are those of `countersign`, unless they name a program. CI runners start a job with a shell or with `cat`.
case "${1-}" in
  sh | bash | cat | countersign | /*) exec "$@" ;;
  *) exec countersign "$@" ;;
esac
