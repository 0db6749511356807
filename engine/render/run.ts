import type { EngineError } from '../error.ts';
import type { UncheckedPart } from '../evaluate/decide/parts.ts';
import type { Source, Trace } from '../manifest/index.ts';
import type { PostProcessingTools } from './after/index.ts';
import { refuseBombsIn } from './aliases.ts';
import { isProbe } from './dependencies/index.ts';
import type { ToUserPath } from './failure/tool.ts';
import { decodeResponse, encodeRequest, type RenderRequest, type RenderResponse } from './program.ts';
import type { RenderedStream, RendererOptions } from './source.ts';
import { settleRendering } from './stable.ts';
import type { RenderThread } from './thread.ts';
import { lookupWarning } from './unseen/index.ts';

export interface RenderTools {
  readonly options: RendererOptions;
  readonly thread: RenderThread;
}

export const sendRequest = async (
  thread: RenderThread,
  request: RenderRequest,
  time: Date,
): Promise<RenderResponse> => decodeResponse(await thread.send(encodeRequest(request), time));

/** A year, a month, a day, an hour, a minute, a second and 7 ms, so that each part of a date differs in the second rendering. */
const LATER_MS = (((366 + 31 + 1) * 24 + 1) * 60 + 1) * 60_000 + 1_007;

/** A source whose files are collected. */
export interface SourceRendering {
  readonly path: string;
  /** The values files of a chart. */
  readonly values: readonly string[];
  /** Finds the line of the template, values file or patch behind a finding. */
  readonly trace: Trace;
  /** Converts a path of Helm or Kustomize to the one that the user knows. */
  readonly nameOf: ToUserPath;
  /** Turns an error message of Helm or Kustomize into an error with a place and a hint. */
  readonly failure: (message: string) => EngineError;
  /** Warnings about objects that the rendering does not show. */
  readonly unseen: readonly string[];
  /** Tells what a response lacks. */
  readonly unchecked: (response: RenderResponse) => readonly UncheckedPart[];
  /** The values for the charts that a response lacks. */
  readonly unfetched?: (response: RenderResponse) => readonly Source[];
  /** The response for the time of the check, if the program has returned it already. */
  readonly response: RenderResponse | undefined;
  readonly render: (now: Date) => Promise<RenderResponse>;
  /** Tells whether the output of a template, by Helm's path, may repeat a key. */
  readonly mayRepeatKeys?: (named: string) => boolean;
  /** Set if `render` itself makes files that may differ with another time or other random numbers. */
  readonly hasUnsteadyInput?: boolean;
  /** Applies the changes that a controller makes to the result. */
  readonly finish:
    | ((response: RenderResponse, by: PostProcessingTools) => Promise<RenderResponse>)
    | undefined;
}

/**
 * Renders a source. If a template has used the time or random numbers, renders it again with others, and reports the objects that
 * differ.
 */
export async function renderAndCompare(
  rendering: SourceRendering,
  { options, thread }: RenderTools,
): Promise<RenderedStream> {
  const { path, nameOf, failure, finish, trace, mayRepeatKeys } = rendering;
  const at = async (now: Date, known?: RenderResponse): Promise<RenderResponse> => {
    const response = known ?? (await rendering.render(now));
    if (response.error !== undefined) throw failure(response.error);
    if (finish === undefined) return response;
    const source: Source = { ...sourceOf(path, response, nameOf), isDraft: true };
    return finish(response, {
      source,
      yaml: options.yaml,
      send: (request) => {
        refuseBombsIn(request.kustomize?.edit, path, options.yaml);
        return sendRequest(thread, request, now);
      },
    });
  };
  const first = rendering.response ?? (await rendering.render(options.now));
  const response = await at(options.now, first);
  const isSteady = first.dependsOn === 'nothing' && rendering.hasUnsteadyInput !== true;
  const again = isSteady ? response : await at(new Date(options.now.getTime() + LATER_MS));
  const sourceWith = (one: RenderResponse): Source => ({
    ...sourceOf(path, one, nameOf),
    ...(mayRepeatKeys && {
      mayRepeatKeysAt: (line) => mayRepeatKeys(one.origins.findLast((from) => from.line <= line)?.path ?? ''),
    }),
  });
  const { source, unstable } = settleRendering(sourceWith(response), sourceWith(again), options.yaml);
  const unchecked = rendering.unchecked(response);
  const unfetched = rendering.unfetched?.(response) ?? [];
  return {
    source: {
      ...source,
      trace,
      rendering: { path, values: rendering.values },
      ...(unchecked.length > 0 && { isPartial: true }),
    },
    warnings: [...rendering.unseen, ...warningsIn(response)],
    unstable,
    ...(unchecked.length > 0 && { unchecked }),
    ...(unfetched.length > 0 && { unfetched }),
  };
}

export const warningsIn = ({ warnings, lookups }: RenderResponse): readonly string[] => [
  ...warnings,
  ...lookups.filter((one) => !isProbe(one)).map(lookupWarning),
];

export const sourceOf = (
  name: string,
  { stream, origins, sops }: RenderResponse,
  nameOf: ToUserPath,
): Source => ({
  name,
  bytes: stream,
  ...(sops === undefined ? {} : { sops }),
  origins: origins.map(({ line, path }) => ({ line, file: nameOf(path) })),
});
