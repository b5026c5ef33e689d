import type { SharedStore } from '@lic/hosting';
import { StoreUser } from '@lic/hosting/internal/testing/vitest';
import { type Logger, silentLogger } from '@lic/interfaces';
import { runtime } from '@lic/runtime';
import type { PostgresServer } from '@lic/support/postgres';
import postgres from 'postgres';
import { onTestFinished } from 'vitest';
import { openPostgresStore } from '../index.ts';

/** Opens a store until the test ends. */
export async function open(url: string, logger: Logger = silentLogger): Promise<SharedStore> {
  const store = await openPostgresStore(url, { runtime, logger });
  onTestFinished(() => store.close());
  return store;
}

/** Opens a store, and confirms as the process `id`. */
export async function start(url: string, id: string, logger?: Logger): Promise<StoreUser> {
  return StoreUser.start(await open(url, logger), id);
}

/** One session of the superuser, until the test ends. */
export function sessionOn({ port }: PostgresServer, database: string): postgres.Sql {
  const sql = postgres({ host: '127.0.0.1', port, user: 'postgres', database, max: 1, onnotice: false });
  onTestFinished(() => sql.end({ timeout: 0 }));
  return sql;
}

/** A logger that collects its warnings. */
export function warningsInto(warnings: string[]): Logger {
  return { ...silentLogger, warn: (message) => void warnings.push(message) };
}

/** SQL that makes all stored times older. */
export function ageBy(ms: number): string {
  const earlier = (column: string): string => `${column} = ${column} - interval '${ms} ms'`;
  return `update lic_hosting_processes set ${earlier('confirmed_at')};
    update lic_hosting_customers set ${earlier('taken_at')}, ${earlier('handed_at')}`;
}
