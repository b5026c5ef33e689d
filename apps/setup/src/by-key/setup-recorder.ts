import { existsSync } from 'node:fs';
import { usageDirectory } from '@lic/common/src/config/data-paths.ts';
import { plain, print } from '@lic/common/src/output/print.ts';
import { asOwner } from '@lic/common/src/system/as-owner.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import {
  isReplacing,
  type LocalServer,
  readRecord,
  type SetupRecord,
  writeRecord,
} from '@lic/server/src/site/local-site.ts';
import { changesMachines, isNewSale, saveNewSale } from './new-sale.ts';
import type { Issued, SetupTask } from './obtain-license.ts';
import { OwnServer } from './own-server.ts';
import { keyHashOf } from './setup-key.ts';
import { laterProxy } from './vendor-calls.ts';

/** A server that is ready to start. */
export interface Configured {
  readonly server: OwnServer;
  readonly record: SetupRecord;
  /** No client can hold a seat. */
  readonly isNew: boolean;
  /** This run has finished a move out of hosted seats. */
  readonly hasMoved?: boolean;
}

type Task = SetupTask & { readonly pull?: boolean; readonly offline?: boolean; readonly answer?: string };

/** Writes what one run of `lic setup` remembers beside a server's configuration. */
export class SetupRecorder {
  readonly keyHash: string;
  readonly #task: Task;
  #usedProxy: string | undefined;

  constructor(task: Task) {
    this.#task = task;
    this.keyHash = keyHashOf(task.key);
  }

  /** Notes the proxy of `HTTPS_PROXY`, because later pulls run under systemd, without this environment. */
  readonly onProxy = (url: string | undefined): void => {
    this.#usedProxy = url;
  };

  /** Saves the options of a repeated command, which has not asked the vendor. */
  repeat({ path, record }: LocalServer): Promise<Configured> {
    return this.save(path, { customer: existing(record, path).customer, isFirst: false });
  }

  /** Saves the record of a configured server that replaces no other. */
  save(
    path: string,
    issued: Pick<Issued, 'customer' | 'isFirst'> & { readonly license?: string },
  ): Promise<Configured> {
    return asOwner(this.#task.first, async () => {
      const { customer, license, isFirst } = issued;
      const server = await OwnServer.of(path);
      const before = this.#task.site.find((one) => one.path === path);
      let joinedBy = before?.record?.joinedBy;
      if (before !== undefined) {
        const isReturn = license !== undefined && (await isNewSale(server, before.record, { customer, license }));
        // The file is saved before the record, because a command that finds the record no longer asks the vendor.
        if (isReturn) await saveNewSale(server, license);
        if (isReturn && changesMachines(before, license)) joinedBy = this.#task.servers;
        const next = isReturn
          ? 'The existing server will switch to the license issued for the key that you entered.'
          : "Run `lic license pull` to load the vendor's latest file.";
        print(plain(`${path} already exists and was not changed. ${next}`));
      }
      const isEmpty = !existsSync(usageDirectory(server.config.data));
      const record = await this.#write(path, before?.record, {
        customer,
        needsAdministrator: isEmpty || before?.record?.needsAdministrator === true,
        joinedBy,
        isTakingOver: isReplacing(before?.record) || undefined,
      });
      return { server, record, isNew: isFirst && isEmpty && before === undefined };
    });
  }

  /** Marks a server that is about to be configured in place of another. The caller acts as the owner of the files. */
  async beginReplacement(path: string, customer: string): Promise<void> {
    const state = { customer, needsAdministrator: true, joinedBy: this.#task.servers, isTakingOver: true };
    await this.#write(path, await readRecord(path), state);
  }

  /** The server of a replacement, with the options of this run. The mark stays until the set-up has finished. */
  endReplacement(path: string): Promise<Configured> {
    return asOwner(this.#task.first, async () => {
      const before = existing(await readRecord(path), path);
      const { customer, needsAdministrator, joinedBy } = before;
      const record = await this.#write(path, before, { customer, needsAdministrator, joinedBy, isTakingOver: true });
      return { server: await OwnServer.of(path), record, isNew: false };
    });
  }

  async #write(
    path: string,
    before: SetupRecord | undefined,
    state: Pick<SetupRecord, 'customer' | 'needsAdministrator' | 'joinedBy' | 'isTakingOver'>,
  ): Promise<SetupRecord> {
    const task = this.#task;
    const proxy = this.#usedProxy;
    const way = proxy === undefined ? laterProxy(task, before) : { proxy, isSiteProxy: true };
    if (proxy !== undefined && proxy !== before?.proxy)
      print(
        'The proxy URL from HTTPS_PROXY, including any password, was saved in setup.json and will be used to download renewals.',
      );
    const pulls = task.pull ?? before?.pulls ?? (task.offline !== true && task.answer === undefined);
    const record = { url: task.url, ...way, keyHash: this.keyHash, ...state, pulls };
    await writeRecord(path, record);
    return record;
  }
}

function existing(record: SetupRecord | undefined, config: string): SetupRecord {
  if (record === undefined) throw usageError(`setup.json beside ${config} was deleted. Rerun the command.`);
  return record;
}
