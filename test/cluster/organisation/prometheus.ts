// SPDX-License-Identifier: Apache-2.0
// A real Prometheus on loopback. It scrapes nothing: the samples have the times of the moved clock, and arrive by remote write.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort, type Running, start, waitFor } from '../process.ts';
import { program } from '../programs.ts';

export interface Series {
  readonly labels: Readonly<Record<string, string>>;
  readonly samples: readonly { readonly timeMs: number; readonly value: number }[];
}

/** Starts Prometheus with these series. They are written together, because it refuses samples that are much older than its newest. */
export async function startPrometheus(
  directory: string,
  series: readonly Series[],
): Promise<{ readonly url: string; readonly running: Running }> {
  const [address, config] = [`127.0.0.1:${await freePort()}`, join(directory, 'prometheus.yaml')];
  writeFileSync(config, 'scrape_configs: []\n');
  const running = start({
    name: 'prometheus',
    program: program('prometheus'),
    args: [
      `--config.file=${config}`,
      `--storage.tsdb.path=${join(directory, 'prometheus')}`,
      '--storage.tsdb.retention.time=1y',
      `--web.listen-address=${address}`,
      '--web.enable-remote-write-receiver',
    ],
    log: join(directory, 'prometheus.log'),
  });
  const url = `http://${address}`;
  const isReady = () =>
    fetch(`${url}/-/ready`).then(
      ({ ok }) => ok || undefined,
      () => undefined,
    );
  await waitFor('it is ready', isReady, { patienceMs: 120_000, running });
  const answer = await fetch(`${url}/api/v1/write`, {
    method: 'POST',
    headers: { 'content-type': 'application/x-protobuf', 'content-encoding': 'snappy' },
    body: new Uint8Array(asSnappy(Buffer.concat(series.map((one) => nested(1, encoded(one)))))),
  });
  if (!answer.ok) throw new Error(`Prometheus refused the samples: ${await answer.text()}`);
  return { url, running };
}

const varint = (value: number): readonly number[] =>
  value < 128 ? [value] : [128 + (value % 128), ...varint(Math.floor(value / 128))];

/** A protobuf field that has a length. */
const nested = (field: number, ...parts: readonly Buffer[]): Buffer => {
  const body = Buffer.concat(parts);
  return Buffer.concat([Buffer.from([field * 8 + 2, ...varint(body.length)]), body]);
};

/** The message `TimeSeries`. Its labels must be sorted. */
function encoded({ labels, samples }: Series): Buffer {
  const pairs = Object.entries(labels)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => nested(1, nested(1, Buffer.from(name)), nested(2, Buffer.from(value))));
  const points = samples.map(({ timeMs, value }) => {
    const double = Buffer.alloc(8);
    double.writeDoubleLE(value);
    return nested(2, Buffer.from([0x09, ...double, 0x10, ...varint(timeMs)]));
  });
  return Buffer.concat([...pairs, ...points]);
}

/** A Snappy block that holds the bytes as one literal, without compression. */
function asSnappy(bytes: Buffer): Buffer {
  const tag = Buffer.from([0xfc, 0, 0, 0, 0]);
  tag.writeUInt32LE(bytes.length - 1, 1);
  return Buffer.concat([Buffer.from(varint(bytes.length)), tag, bytes]);
}
