// SPDX-License-Identifier: Apache-2.0
// Reads and renders what the command line names, as `check --server` does, and prepares its delivery. Nothing is touched yet.

import { isDeepStrictEqual } from 'node:util';
import { refuseUnbundled } from '../../engine/delivery/bundle/files.ts';
import { ADOPTED } from '../../engine/delivery/situation.ts';
import { objectId } from '../../engine/index.ts';
import {
  type Document,
  locate,
  readDocuments,
  type Source,
  type Trace,
  tryReadDocuments,
} from '../../engine/manifest/index.ts';
import { inNamespace, scopesOf } from '../../engine/record/listable.ts';
import { objectOf } from '../../engine/record/set.ts';
import type { ChartSource, RenderedStream, Renderer } from '../../engine/render/index.ts';
import { recognise } from '../../engine/render/recognise.ts';
import type { YamlReader } from '../../engine/toolchain/yaml.ts';
import { refusalOf } from '../../project/discover/rendering.ts';
import { type ReadSet, readSet } from '../check/server/check.ts';
import { UsageError } from '../exit.ts';
import { isExcludedBy } from '../flags/search.ts';
import type { Fetching } from '../inputs/fetching.ts';
import { namedChart } from '../inputs/named_chart.ts';
import { hostOf } from '../io.ts';
import { adopting } from './adopted.ts';
import { inCluster, isDelegated, prepareDelivery } from './delivery.ts';
import type { Deployment, Objects, Plan } from './deployment.ts';
import { nameInCluster } from './flags.ts';
import { type RenderedChart, renderForRelease } from './helm/upgrade.ts';
import { leftBehind } from './objects.ts';
import { askFor } from './request.ts';

/** @param builtIn renders everything but a chart that the user's Helm will apply */
export async function planChange(run: Deployment, builtIn: Renderer, fetching: Fetching): Promise<Plan> {
  const { args, io, installation, reader, found, environment } = run;
  const [path = '-', second] = args.positionals;
  const isOneChart =
    second === undefined &&
    !args.has('from') &&
    (namedChart(path, args) !== undefined || ['chart', 'archive'].includes(recognise(path)));
  let helm: RenderedChart | undefined;
  async function chart(source: ChartSource): Promise<RenderedStream> {
    if (isDelegated(run) || args.list('delete').includes(source.path)) return builtIn.chart(source);
    if (!isOneChart)
      throw new UsageError(
        `${JSON.stringify(source.foreign?.name ?? source.path)} is a chart among other objects, and Helm must apply it`,
        'deploy the chart alone, or apply everything with --gitops or -- COMMAND',
      );
    for (const flag of ['kube-version', 'api-versions', 'root'].filter((one) => args.has(one)))
      io.err(`note: --${flag} has no effect, because your Helm renders the chart for the cluster\n`);
    helm = await renderForRelease(source, inCluster(run));
    return traced(helm, reader, () =>
      builtIn.chart({
        ...source,
        job: { ...source.job, release: args.text('release') ?? nameInCluster(run), includeCrds: true },
      }),
    );
  }
  const read = await readSet(args, io, {
    ...{ installation, reader, fetching, project: found.project, environment: environment.name },
    renderer: { ...builtIn, chart },
    isExcluded: isExcludedBy(args, found, io),
  });
  refuseUnbundled(read.placed);
  for (const { part, reason, remedy } of read.inputs.unchecked ?? [])
    hostOf(io).warn(`${part} is not checked: ${reason}`, remedy);
  const objects = objectsToApply(read, run);
  const stated = read.set.entries.flatMap(({ id, digest }) => (digest === undefined ? [id] : []));
  const writes = {
    objects,
    deletes: [
      ...new Set([...stated, ...(objects.size === 0 ? [] : leftBehind(run.current?.objects, objects))]),
    ],
  };
  const isAdoption = run.application === ADOPTED && !isDelegated(run) && stated.length === 0;
  const prepare = () => (isAdoption ? adopting(objects, inCluster(run)) : prepareDelivery(writes, run));
  return {
    read,
    apply: await (helm?.prepare(writes) ?? prepare()),
    ask: () => askFor(read, run),
  };
}

/** Lets findings name the line of a template or value, which only the built-in Helm can trace. It runs only if there is a finding. */
function traced(
  rendered: RenderedStream,
  reader: YamlReader,
  renderBuiltIn: () => Promise<RenderedStream>,
): RenderedStream {
  let builtIn:
    | Promise<{ readonly source: Source; readonly documents: readonly Document[] } | undefined>
    | undefined;
  const trace: Trace = async ({ document: { id }, pointer, location }) => {
    builtIn ??= renderBuiltIn().then(
      ({ source }) => ({ source, documents: tryReadDocuments(source, reader) ?? [] }),
      (error: unknown) => void refusalOf(error),
    );
    const { source, documents } = (await builtIn) ?? {};
    const document = documents?.find((one) => isDeepStrictEqual(one.id, id));
    if (source?.trace === undefined || document === undefined) return location;
    const found = await source.trace({ document, pointer, location: locate(source, document, pointer) });
    return { ...found, line: location.line, column: location.column };
  };
  return { ...rendered, source: { ...rendered.source, trace } };
}

/** The listed objects with their rendered values, where the set has placeholders for random ones. */
function objectsToApply({ inputs, placed, namespace, set }: ReadSet, { reader, found }: Deployment): Objects {
  const listed = new Set(set.entries.flatMap(({ id, digest }) => (digest === undefined ? [] : [id])));
  let documents = placed;
  if (inputs.sources.some(({ printed }) => printed !== undefined)) {
    const read = readDocuments(
      inputs.sources.map((source) => ({ ...source, bytes: source.printed ?? source.bytes })),
      reader,
    );
    documents = inNamespace(read, namespace, scopesOf(read, { stated: found.project.customKinds }));
  }
  return new Map(
    documents.map((one) => [objectId(objectOf(one)), one.json] as const).filter(([id]) => listed.has(id)),
  );
}
