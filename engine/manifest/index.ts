// SPDX-License-Identifier: Apache-2.0
// Reads manifests: the bytes of files become Documents.
//
// - `read` controls the steps. `encoding` checks size and encoding.
// - Kubernetes' own reader (../toolchain/yaml.ts) parses the values, with exact 64-bit integers. `fast` does the same for ordinary files.
// - `list` and `spans` replace Lists with their items. `files` reads Dockerfiles and other files that are not Kubernetes objects.
// - `faults` explains errors and adds their places.
// - `syntax`, `region`, `beginning` and `locate` find places with npm's yaml. It never provides values, and only parses documents with
//   findings or faults whose nesting is known to be shallow.
// - `lazy` drops the content of Documents if there are many files, so that memory stays limited.
// - `image` and `reference` find the images that an object runs. `custom` finds images, pods and containers in custom kinds, and
//   single settings of pods in the values of a release.
// - `document` has the types: a Source is a file or rendered text, and a Document is one object in it. It also reads fields and ids.
// `readDocumentsIfAny` is `readDocuments` for one source that may be empty, and `tryReadDocuments` gives undefined for an invalid one.
// `withOrigin` adds the template behind a rendered line. `refuseUnlistable` refuses an object that could pass for another in a listing.

export type { Location } from '../error.ts';
export { fragmentsOf, withoutFragment } from './custom/fragments.ts';
export { releaseValuesOf } from './custom/release.ts';
export type { Image } from './custom/search.ts';
export {
  type Deliverer,
  type Document,
  fieldOf,
  idOf,
  isObject,
  type JsonObject,
  type JsonValue,
  type ObjectId,
  type Remark,
  refuseUnlistable,
  type Slot,
  type Source,
  type Trace,
  type TracedLocation,
  type TracedValue,
  textField,
} from './document.ts';
export { FILE_MAX_BYTES } from './encoding.ts';
export { fileContent } from './files/content.ts';
export { readDockerfile } from './files/dockerfile/read.ts';
export {
  FILE_TYPES,
  type FileType,
  fileTypeOfName,
  fileTypeOfText,
  fileTypeOfValue,
  isFileType,
} from './files/type.ts';
export { distinctImages, imagesOf, workloadOf } from './image.ts';
export { withContent } from './lazy.ts';
export {
  locate,
  parsePointerOrNone,
  pointerAt,
  positionsAlong,
  type ValuePositions,
  withOrigin,
} from './locate.ts';
export { readDocuments, readDocumentsIfAny, tryReadDocuments } from './read.ts';
export { parseReference, type Reference } from './reference.ts';
export { elementSpans } from './spans.ts';
