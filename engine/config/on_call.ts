// SPDX-License-Identifier: Apache-2.0
// The key `onCall` of the Project: the people who may operate the workloads of a protected environment without an approval.

/** An operation that needs no approval from a person on call. */
export type OnCallAct = 'scale' | 'pause' | 'run-job' | 'label-pod' | 'debug';

/** Some users of Kubernetes, and the acts that they may do. */
export interface OnCall {
  /** Exact user names. */
  readonly users?: readonly string[];
  /** Exact groups. */
  readonly groups?: readonly string[];
  readonly may: readonly OnCallAct[];
  /** The repositories of the images that `debug` may start. */
  readonly debugImages?: readonly string[];
  /** Only at the top of the Project. Default: all environments. */
  readonly environments?: readonly string[];
}

/** A Project or an environment. */
export interface OnCallSettings {
  readonly onCall?: readonly OnCall[];
}

/** The entries that apply in an environment: its own, and those at the top of the Project. */
export const onCallIn = (
  environment: OnCallSettings & { readonly name: string },
  { onCall = [] }: OnCallSettings,
): readonly OnCall[] => [
  ...(environment.onCall ?? []),
  ...onCall.filter(({ environments }) => environments?.includes(environment.name) ?? true),
];
