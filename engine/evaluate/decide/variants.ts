// SPDX-License-Identifier: Apache-2.0
// One object can be deployed in several variants: by different overlays, values files or folders. This file names the variants of each
// object, because an accepted or inherited finding holds only in the variant that had it.
import { isRemoteName, withoutVersion } from '../../location.ts';
import { type Document, locate, type Source, withOrigin } from '../../manifest/index.ts';
import { byObject } from './cause.ts';
import { type Finding, objectId } from './finding.ts';

/** Objects with the files and renderings that they were read from. */
export interface Variants {
  readonly documents: readonly Document[];
  readonly sources: readonly Source[];
  /** Writes a path in the form that the compared states share. */
  readonly pathOf: (path: string) => string;
}

/** An object in one variant. */
export interface Occurrence {
  /** The path of a plain file or an overlay, `chart (values a.yaml)`, or `apps/web (Kustomization web in clusters/eu.yaml)`. */
  readonly variant: string;
  readonly document: Document;
  /** The object as this variant has it. Its location differs from the location of `document` if several variants render the same object. */
  readonly written: Document;
}

/** The occurrences of the objects of a state. */
export interface Occurrences {
  /** The occurrences that a finding is about. A finding without a location is about all objects of its id. */
  readonly of: (finding: Finding) => readonly Occurrence[];
  /** Whether a variant has the object with this id. */
  readonly has: (variant: string, object: string) => boolean;
  /** The finding with its location in this occurrence. */
  readonly locatedIn: (finding: Finding, occurrence: Occurrence) => Finding;
}

/** Names the variants of every object, and indexes them by object id and file. `repeats` are exact copies in other renderings. */
export function occurrencesIn({ documents, sources, pathOf }: Variants): Occurrences {
  const named = new Map(sources.map((source) => [source.name, source]));
  // Fetched content has the same name in every folder, and a finding stays the same one in a new version.
  const nameOf = (path: string): string => (isRemoteName(path) ? withoutVersion(path) : pathOf(path));
  const variantsIn = ({ file }: Document): readonly string[] =>
    usesOf(named.get(file) ?? { name: file }).flatMap((use) => variantsOf(use, nameOf, []));
  const occurrencesOf = (document: Document): readonly Occurrence[] =>
    [document, ...(document.repeats ?? [])].flatMap((written) =>
      variantsIn(written).map((variant) => ({ variant, document, written })),
    );
  const all = new Map([...byObject(documents)].map(([id, same]) => [id, same.flatMap(occurrencesOf)]));
  // Hundreds of clusters may each have the same object, so no look-up searches a list.
  const each = [...all].flatMap(([id, same]) => same.map((one) => ({ id, one })));
  const byFile = Map.groupBy(each, ({ id, one }) => `${id}\n${one.document.file}`);
  const held = new Set(each.map(({ id, one }) => `${id}\n${one.variant}`));
  return {
    of: ({ object, location }) => {
      const id = objectId(object);
      return byFile.get(`${id}\n${location?.file}`)?.map(({ one }) => one) ?? all.get(id) ?? [];
    },
    has: (variant, object) => held.has(`${object}\n${variant}`),
    locatedIn: (finding, { document, written }) => {
      const source = written === document ? undefined : named.get(written.file);
      if (source === undefined) return finding;
      return { ...finding, location: withOrigin(locate(source, written, finding.path ?? ''), source) };
    },
  };
}

type NamedSource = Pick<Source, 'name' | 'rendering'>;

/** A file is deployed through each link to it, and by each application that applies it. */
function usesOf(source: NamedSource & Pick<Source, 'deliveredBy' | 'links'>): readonly NamedSource[] {
  const { name: path, deliveredBy, links = [] } = source;
  // The file as Argo CD applies it. Its name is empty, or `variantsOf` would see a cycle if the Application is in this same file.
  const own = deliveredBy ? { name: '', rendering: { path, values: [], deliveredBy } } : source;
  return [own, ...links.map((name) => ({ name }))];
}

/**
 * The names of a source's variants. `deliveredBy` lists the objects of Flux or Argo CD that apply it, each with the source (`stream`) that
 * contains that object.
 * @param inside the sources that led here, to stop cycles: Flux's root Kustomization applies its own manifest
 */
function variantsOf(
  source: NamedSource,
  pathOf: Variants['pathOf'],
  inside: readonly NamedSource[],
): readonly string[] {
  const { name, rendering } = source;
  if (rendering === undefined) return [name === '-' ? name : pathOf(name)];
  const { path, values, deliveredBy } = rendering;
  if (deliveredBy === undefined)
    return [values.length === 0 ? pathOf(path) : `${pathOf(path)} (values ${values.map(pathOf).join(', ')})`];
  const seen = [...inside, source];
  return deliveredBy
    .filter(({ stream }) => !seen.some((one) => one.name === stream.name))
    .flatMap(({ object, stream }) =>
      variantsOf(stream, pathOf, seen).map((outer) => `${pathOf(path)} (${object} in ${outer})`),
    );
}

/** The overlay or file that a source of Flux or Argo CD delivers. Undefined for other variants. */
export const deliveredFolderOf = (variant: string): string | undefined =>
  /^(.*?) \((?:Kustomization|Application) /.exec(variant)?.[1];

const PLAIN = /\.(?:ya?ml|json)$/i;

/**
 * Whether an object that left one plain file for another is still deployed to the same place. Only the same source of Flux or Argo CD
 * shows this. Without one, the path may be what chooses the cluster, as in a move from `eu.yaml` to `us.yaml`.
 */
export function isMove(from: string, to: string): boolean {
  const [file = '', next = ''] = [deliveredFolderOf(from), deliveredFolderOf(to)];
  const isInFolder = next.startsWith(file.slice(0, file.lastIndexOf('/') + 1));
  return (
    PLAIN.test(file) && PLAIN.test(next) && isInFolder && from.slice(file.length) === to.slice(next.length)
  );
}
