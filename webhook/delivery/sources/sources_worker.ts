// SPDX-License-Identifier: Apache-2.0
// The entry of the worker thread that reads and verifies the record sources, so that thousands of change bundles never hold up an
// admission. It passes each request of the main thread (messages.ts) to the collector.
import { workerData } from 'node:worker_threads';
import { serveCalls } from '../../../base/threads/thread.ts';
import { ALL_ERRORS } from '../../admission/packed_error.ts';
import { type Collector, openCollector } from './collector.ts';
import type { SourcesRequest, SourcesResponse } from './messages.ts';

let collector: Collector | undefined;

async function handle(request: SourcesRequest): Promise<SourcesResponse> {
  if ('use' in request) {
    collector ??= openCollector(String(workerData), request.use);
    return { restored: await collector.use(request.use) };
  }
  if ('poll' in request) return { polled: await collector?.poll(request.poll, request.now) };
  return { update: await collector?.review(request.review, request.inForce) };
}

serveCalls<SourcesRequest, SourcesResponse>(handle, { errors: ALL_ERRORS });
