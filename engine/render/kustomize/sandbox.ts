// SPDX-License-Identifier: Apache-2.0
// Holds the files of one Kustomize build. The user's files have their real paths, and each fetched repository is mounted at a path of its
// own. A remote base must not reach the user's files, so Kustomize gets them below a folder whose name no remote can know.
import { hash } from 'node:crypto';
import { join, posix, relative } from 'node:path';
import { EngineError, type Location } from '../../error.ts';
import { openRootedReader, type RootedReader } from '../folder.ts';
import { placed } from '../foreign.ts';
import { withIncluded } from '../included.ts';
import type { RenderFile } from '../program.ts';
import type { Fetched } from '../remote.ts';
import { isBelow, realPath } from '../root.ts';
import type { Foreign, KustomizeSource } from '../source.ts';

/** A folder of the disk (`root`), at a path of the sandbox (`at`). */
export interface Mount {
  readonly at: string;
  readonly root: string;
  readonly reader: RootedReader;
  /** Set for a fetched repository. */
  readonly foreign?: Required<Foreign>;
  /** The number of remotes that lead to it. */
  readonly depth: number;
}

const DEPTH_MAX = 10;

export class Sandbox {
  /** The files by their paths. Kustomizations have their original text. */
  readonly files = new Map<string, RenderFile>();
  /** Paths without a file. */
  readonly absent = new Set<string>();
  /** The folder that is built. */
  readonly top: string;
  readonly #shownTop: string;
  readonly #own: Mount;
  readonly #mounts: Mount[] = [];
  /** The files that are on no mount, with their names. */
  readonly #placed = new Map<string, Foreign>();
  /** Paths outside all mounts that a remote has asked for. */
  readonly #refused = new Set<string>();

  constructor({ path, root, artifact, included }: KustomizeSource) {
    this.top = realPath(path);
    this.#shownTop = path;
    this.#own = {
      at: realPath(root),
      root: realPath(root),
      reader: withIncluded(openRootedReader(root, artifact), included),
      depth: 0,
    };
  }

  mountOf(path: string): Mount {
    return this.#mounts.find(({ at }) => isBelow(path, at)) ?? this.#own;
  }

  /** Mounts a repository for the entry `at`, which is in `parent`. Its path depends on its content, so no other remote knows it. */
  mount({ path, name, digest }: Fetched, parent: Mount, at: Location): Mount {
    if (parent.depth >= DEPTH_MAX)
      throw new EngineError('RENDER_FAILED', `remote bases are nested deeper than ${DEPTH_MAX} levels`, {
        location: at,
        hint: `check whether ${JSON.stringify(name)} refers to itself`,
      });
    const key = `${parent.depth === 0 ? '' : parent.at} ${name} ${digest} ${JSON.stringify(at)}`;
    return this.#add(key, {
      root: path,
      reader: openRootedReader(path),
      foreign: { name, at },
      depth: parent.depth + 1,
    });
  }

  /** The same folder at another path, where its kustomizations can be rewritten in another way. */
  copyOf(folder: string, label: string): string {
    const mount = this.mountOf(folder);
    return posix.join(this.#add(`${mount.at} ${label}`, mount).at, relative(mount.at, folder));
  }

  #add(key: string, mount: Omit<Mount, 'at'>): Mount {
    const at = `/${hash('sha256', key)}`;
    if (!this.#mounts.some((known) => known.at === at)) this.#mounts.push({ ...mount, at });
    return this.mountOf(at);
  }

  /** The text with which a kustomization in `folder` names another folder. Kustomize refuses an absolute path. */
  wayTo(target: string, folder: string): string {
    if (this.mountOf(target).foreign === undefined) return posix.relative(folder, target);
    // One step more than the folder is deep, for the folder that hides the user's files.
    return '../'.repeat(folder.split('/').length) + target.slice(1);
  }

  onDisk(path: string): string {
    const { at, root } = this.mountOf(path);
    return join(root, relative(at, path));
  }

  /** Reads from the disk. Errors name a fetched repository, not its folder in the cache. */
  read<T>(path: string, how: (reader: RootedReader, onDisk: string) => T): T {
    const { reader, root, foreign } = this.mountOf(path);
    try {
      return how(reader, this.onDisk(path));
    } catch (error) {
      throw foreign && error instanceof EngineError ? placed(error, { path: root, root, foreign }) : error;
    }
  }

  kindOf(path: string): 'file' | 'folder' | undefined {
    return this.read(path, (reader, onDisk) => reader.kindOf(onDisk));
  }

  /** Adds a file of the disk, unless it is there already, and returns its bytes. */
  take(path: string): Uint8Array {
    const bytes = this.files.get(path)?.bytes ?? this.read(path, (reader, onDisk) => reader.file(onDisk));
    if (!this.files.has(path)) this.files.set(path, { path, bytes });
    return bytes;
  }

  /** Adds all files below a folder, whether a kustomization names them or not. Returns how many were new. */
  takeAll(folder: string): number {
    if (this.kindOf(folder) !== 'folder') return 0;
    const before = this.files.size;
    for (const { path, bytes } of this.read(folder, (reader, onDisk) => reader.folder(onDisk))) {
      const name = posix.join(folder, path);
      if (!this.files.has(name)) this.files.set(name, { path: name, bytes });
    }
    return this.files.size - before;
  }

  /** A name for a new folder inside `folder`. It hides nothing that is on the disk. */
  freeName(folder: string, name: string): string {
    return this.kindOf(posix.join(folder, name)) === undefined ? name : this.freeName(folder, `${name}_`);
  }

  /** Adds a file that is not on the disk at this path. */
  place(path: string, bytes: Uint8Array, from: Foreign): void {
    this.files.set(path, { path, bytes });
    this.#placed.set(path, from);
  }

  /** The entry in the user's files that brings a remote file; undefined for a file of the user. */
  referenceTo(path: string): Location | undefined {
    return (this.#placed.get(path) ?? this.mountOf(path).foreign)?.at;
  }

  /** The name of a path in reports. */
  nameOf(path: string): string {
    const { at, foreign } = this.mountOf(path);
    const name = this.#placed.get(path)?.name;
    if (name !== undefined) return name;
    if (foreign === undefined) return posix.join(this.#shownTop, relative(this.top, this.onDisk(path)));
    return [foreign.name, relative(at, path)].filter((part) => part !== '').join('/');
  }

  /** The folder above the user's files. Its name is a digest of all remotes, so none of them can contain it. */
  get #cover(): string {
    const remotes = this.#mounts.filter(({ foreign }) => foreign !== undefined).map(({ at }) => at);
    return remotes.length === 0 ? '' : `/${hash('sha256', remotes.join())}`;
  }

  /** Converts paths to those that Kustomize gets. `rewritten` has the kustomizations that replace the original ones. */
  forKustomize(
    rewritten: ReadonlyMap<string, Uint8Array>,
    top = this.top,
  ): {
    readonly parts: readonly RenderFile[];
    readonly path: string;
    readonly absent: readonly string[];
  } {
    const cover = this.#cover;
    const covered = (path: string): string =>
      cover === '' || this.mountOf(path).foreign ? path : cover + path;
    return {
      parts: [...this.files.values()].map(({ path, bytes }) => ({
        path: covered(path),
        bytes: rewritten.get(path) ?? bytes,
      })),
      path: covered(top),
      absent: [...[...this.absent].map(covered), ...this.#refused],
    };
  }

  /** Converts the paths that Kustomize asks for. One that leads out of a remote is absent from then on. */
  fromKustomize(wanted: readonly string[]): readonly string[] {
    const cover = this.#cover;
    return wanted.flatMap((path) => {
      if (this.mountOf(path).foreign !== undefined) return [path];
      const own = path.slice(cover.length);
      if (path.startsWith(`${cover}/`) && this.mountOf(own).foreign === undefined) return [own];
      this.#refused.add(path);
      return [];
    });
  }

  /** Replaces the paths of the sandbox in a message of Kustomize. */
  shown(message: string): string {
    let text = message.replaceAll(this.#cover || '\0', '');
    for (const [path, { name }] of this.#placed) text = text.replaceAll(path, () => name);
    for (const { at, root, foreign } of this.#mounts) text = text.replaceAll(at, () => foreign?.name ?? root);
    return text;
  }
}
