// SPDX-License-Identifier: Apache-2.0
// Only this file uses the PostgreSQL driver. The driver is loaded when a database is opened, because few ledgers are in one. Errors of the
// driver are converted, and no message shows the address, which may contain a password.

import type { ClientConfig, Pool, PoolClient } from 'pg';
import { AttestError, type AttestErrorCode } from '../../error.ts';

/** One row, by column name; 64-bit numbers are text. */
export type Columns = Readonly<Record<string, unknown>>;

/** Sends one statement with its parameters. */
export type Ask = (statement: Statement, values?: readonly unknown[]) => Promise<readonly Columns[]>;

/**
 * One statement, or several without parameters. Statements are never prepared under a name. A pooler such as PgBouncer gives a connection
 * to another client after each transaction, where a prepared statement is missing or belongs to somebody else.
 */
export interface Statement {
  readonly text: string;
}

/** A database at one address. Every method rejects with {AttestError} LEDGER_UNAVAILABLE | LEDGER_FULL | LEDGER_CORRUPT */
export interface Database {
  readonly ask: Ask;
  /** Runs `work` in one transaction, which is committed completely or not at all. */
  transact<T>(work: (ask: Ask) => Promise<T>): Promise<T>;
  close(): Promise<void>;
}

const CONNECT_MS = 5_000;
/** The limits for a statement, for waiting for a lock, and for an idle transaction. After that, other writers can go on. */
const STATEMENT_MS = 30_000;
const LOCK_MS = 10_000;
const IDLE_MS = 15_000;
/** The connection sends no startup parameter except its name, because PgBouncer refuses others. */
const LIMITS: ClientConfig = {
  connectionTimeoutMillis: CONNECT_MS,
  query_timeout: STATEMENT_MS + 1_000,
  application_name: 'countersign',
  keepAlive: true,
};
/** The limits apply only to the transaction, because a pooler may give the connection to another client afterwards. */
const BEGIN = `BEGIN; SET LOCAL statement_timeout = ${STATEMENT_MS}; SET LOCAL lock_timeout = ${LOCK_MS};
  SET LOCAL idle_in_transaction_session_timeout = ${IDLE_MS}`;

/**
 * Opens a pool of connections without sending anything yet. Rejects with {AttestError} LEDGER_UNAVAILABLE if the address is not valid
 * @param withinMs replaces the time limits for connecting and for each statement
 */
export async function openDatabase(url: string, connections: number, withinMs?: number): Promise<Database> {
  const limits =
    withinMs === undefined
      ? LIMITS
      : { ...LIMITS, connectionTimeoutMillis: withinMs, query_timeout: withinMs };
  const pool = await poolOf(url, connections, limits);
  // An idle connection may break. The pool then makes a new one when it is needed.
  pool.on('error', () => undefined);
  return {
    ask: (statement, values) => guarded(() => askOver(pool)(statement, values)),
    transact: (work) => guarded(() => transact(pool, work)),
    close: () => guarded(() => pool.end()),
  };
}

async function poolOf(url: string, connections: number, limits: ClientConfig): Promise<Pool> {
  const [{ Client, Pool }, { parseIntoClientConfig }] = await Promise.all([
    import('pg'),
    import('pg-connection-string'),
  ]);
  const configOf = (): ClientConfig => {
    const address = parseIntoClientConfig(url);
    return { ...limits, ...address, ssl: provedTls(new Client({ connectionString: url }).ssl, address.ssl) };
  };
  try {
    configOf();
  } catch (cause) {
    if (isOfFile(cause)) throw toAttestError(cause);
    // The address and its parser's message are not shown, because they may contain a password.
    throw new AttestError('LEDGER_UNAVAILABLE', 'this is not the address of a PostgreSQL database', {
      hint: 'write it as postgres://countersign@db.example:5432/ledger?sslmode=verify-full',
    });
  }
  // Each connection reads the address's certificate files again, because certificates are replaced while a server runs.
  class OwnClient extends Client {
    constructor() {
      super(configOf());
    }
  }
  return new Pool({
    Client: OwnClient,
    max: connections,
    connectionTimeoutMillis: limits.connectionTimeoutMillis,
  });
}

/**
 * Requires the server to prove its identity, unless the address says otherwise. The driver leaves this decision to Node. Job images may set
 * NODE_TLS_REJECT_UNAUTHORIZED=0, which would give the ledger to anybody on the network path.
 * @param read the TLS options that the driver derives from the address and from PGSSLMODE
 * @param stated the TLS options from the address alone, including the key, which `read` hides
 */
function provedTls(read: unknown, stated: ClientConfig['ssl']): ClientConfig['ssl'] {
  return read ? { rejectUnauthorized: true, ...Object(read), ...Object(stated) } : false;
}

const askOver =
  (client: Pick<Pool | PoolClient, 'query'>): Ask =>
  async ({ text }, values = []) => {
    const { rows }: { rows: Columns[] } = await client.query({ text, values: [...values] });
    return rows;
  };

async function transact<T>(pool: Pool, work: (ask: Ask) => Promise<T>): Promise<T> {
  const client = await pool.connect();
  let broken: Error | undefined;
  const onError = (error: Error): void => {
    broken = error;
  };
  client.on('error', onError);
  try {
    await client.query(BEGIN);
    const value = await work(askOver(client));
    await client.query('COMMIT');
    return value;
  } catch (error) {
    // A connection that left one statement unanswered would hold up all later records with the rollback too.
    if (isUnanswered(error)) broken = new Error('no answer');
    else
      await client.query('ROLLBACK').catch((cause: unknown) => {
        broken = cause instanceof Error ? cause : new Error(String(cause));
      });
    throw error;
  } finally {
    client.off('error', onError);
    // A connection that could not roll back is closed instead of reused.
    client.release(broken ?? false);
  }
}

/** The driver marks the end of its `query_timeout` only by this message. */
const isUnanswered = (error: unknown): boolean =>
  Reflect.get(Object(error), 'message') === 'Query read timeout';

async function guarded<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw toAttestError(error);
  }
}

// Error classes, see https://www.postgresql.org/docs/current/errcodes-appendix.html
const FULL = new Set(['53100', '53400']);
const CORRUPT = /^(?:XX00[12]|58P0[12])$/;

function toAttestError(error: unknown): AttestError {
  if (error instanceof AttestError) return error;
  const code: unknown = Reflect.get(Object(error), 'code');
  const state = typeof code === 'string' ? code : '';
  const [ours, hint]: [AttestErrorCode, string] = FULL.has(state)
    ? ['LEDGER_FULL', 'free some disk space for the database; acknowledged records are safe']
    : CORRUPT.test(state)
      ? [
          'LEDGER_CORRUPT',
          'stop all programs that write to the database and restore it; records that were already issued stay valid',
        ]
      : [
          'LEDGER_UNAVAILABLE',
          'check that the database is running, that its address is correct and that this user has access',
        ];
  return new AttestError(ours, `the database of the ledger: ${reasonOf(error, state)}`, {
    hint,
    cause: error,
  });
}

/** Whether a file could not be read. The only files here are the certificates and the key that an address names. */
const isOfFile = (error: unknown): boolean => Reflect.get(Object(error), 'syscall') === 'open';

/**
 * Describes an error. For a statement, the server's message is used. For a connection, only the code is used, because the message may
 * contain the address.
 */
function reasonOf(error: unknown, state: string): string {
  if (isOfFile(error)) return `cannot read a certificate or key that its address names (${state})`;
  const message: unknown = Reflect.get(Object(error), 'message');
  if (/^[0-9A-Z]{5}$/.test(state) && typeof message === 'string') return `${message} (${state})`;
  return state === '' ? 'no answer' : state;
}
