// SPDX-License-Identifier: Apache-2.0
// Cause and cure of each refusal of the pages. Only the generator of docs/errors.md loads this file.
import type { ErrorHelp } from '../../attest/error_help.ts';
import type { UiErrorCode } from './error.ts';

export const UI_HELP = {
  UI_REQUEST: {
    cause: 'The address, a parameter or a field of a form is malformed.',
    cure: 'Correct the part that the message names. The parameters are in docs/api.md.',
  },
  UI_LOGIN: {
    cause: 'The request has no session and no valid id token.',
    cure: 'Log in, or send the id token of a job as a bearer token: docs/ui-access.md.',
  },
  UI_FORBIDDEN: {
    cause: 'The visitor lacks the role for this action, or the form did not come from the pages.',
    cure: 'Load the page again, or ask for the role in the Project: docs/ui-access.md.',
  },
  UI_NOT_FOUND: {
    cause: 'The address names nothing, or something in an environment that the visitor may not see.',
    cure: 'Check the address, or ask for access to the environment.',
  },
  UI_METHOD: {
    cause: 'The address does not take this HTTP method.',
    cure: 'Use a method from the header `allow`.',
  },
  UI_CONFLICT: {
    cause: 'The action no longer fits the state of the change, for example because somebody has rejected it.',
    cure: 'Load the page again.',
  },
  UI_TOO_LARGE: {
    cause: 'The form or its file is too large.',
    cure: 'Send less, or use the command line.',
  },
  UI_UNAVAILABLE: {
    cause: 'The pages are busy, or cannot reach something that they need now.',
    cure: 'Follow the hint, or try again later. Admissions do not depend on the pages.',
  },
} as const satisfies Record<UiErrorCode, ErrorHelp>;
