// SPDX-License-Identifier: Apache-2.0
// Reads the `podSpecPatch` of an Argo Workflow. A patch can also remove settings and replace images, and Argo matches its fields in any
// case of letters. So a patch counts as read only if each of its fields is known here. The rules deny any other.
import { isObject, type JsonObject, type JsonValue } from '../document.ts';
import { yamlIn } from './release.ts';

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/));

/** Fields whose content no rule denies. */
const FREE =
  words(`activeDeadlineSeconds affinity args command configMap dnsConfig dnsPolicy emptyDir envFrom ephemeral hostAliases
  imagePullPolicy imagePullSecrets nodeName nodeSelector persistentVolumeClaim preemptionPolicy restartPolicy runtimeClassName
  schedulerName secret serviceAccountName terminationGracePeriodSeconds tolerations topologySpreadConstraints valueFrom volumeMounts
  workingDir`);

/** Fields that fragments.ts passes to the rules, and those on the way to them. */
const KNOWN =
  words(`add allowPrivilegeEscalation appArmorProfile capabilities containerPort containers env fsGroup fsGroupChangePolicy
  hostIPC hostNetwork hostPID hostPath hostPort initContainers level localhostProfile name path ports priorityClassName privileged
  procMount protocol readOnlyRootFilesystem resources role runAsGroup runAsNonRoot runAsUser seLinuxOptions seccompProfile
  securityContext shareProcessNamespace supplementalGroups sysctls type user value volumes`);

/** The fields that a patch sets. Undefined if it has a parameter, a directive such as `$patch`, a `null`, or an unknown field. */
export function readPodPatch(text: string): JsonObject | undefined {
  const patch = text.includes('{{') ? undefined : yamlIn(text);
  return isObject(patch) && isUnderstood(patch, false) ? patch : undefined;
}

function isUnderstood(value: JsonValue, isFree: boolean): boolean {
  if (Array.isArray(value)) return value.every((item: JsonValue) => isUnderstood(item, isFree));
  if (!isObject(value)) return value !== null;
  return Object.entries(value).every(([key, item]) =>
    isFree ? !key.startsWith('$') && isUnderstood(item, true) : isUnderstoodField(key, item),
  );
}

function isUnderstoodField(key: string, value: JsonValue): boolean {
  // A quantity of zero removes a limit, and the list `drop` replaces the earlier one.
  if (key === 'limits' || key === 'requests')
    return isObject(value) && Object.values(value).every(isAboveZero);
  if (key === 'drop') return Array.isArray(value) && value.includes('ALL');
  if (key === 'automountServiceAccountToken') return value === false;
  return (FREE.has(key) || KNOWN.has(key)) && isUnderstood(value, FREE.has(key));
}

const isAboveZero = (quantity: JsonValue): boolean =>
  typeof quantity !== 'object' && /^[+0.]*[1-9]/.test(String(quantity));
