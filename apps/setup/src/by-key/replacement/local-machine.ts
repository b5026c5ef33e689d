import { dirname, join } from 'node:path';
import { Questions } from '@lic/common/src/command-line/questions.ts';
import { configuredServers } from '@lic/common/src/config/configured-servers.ts';
import { vendorConfigName } from '@lic/common/src/config/site-members.ts';
import { makeDirectory } from '@lic/common/src/files/make-directory.ts';
import type { IdentityFile } from '@lic/common/src/keys/key-files.ts';
import { plain, print } from '@lic/common/src/output/print.ts';
import { asOwner } from '@lic/common/src/system/as-owner.ts';
import { prepareDirectory } from '@lic/common/src/system/services/standard-place.ts';
import { services } from '@lic/common/src/system/services/this-system.ts';
import { verifyLicenses } from '@lic/core';
import { endpointOf } from '@lic/core/internal';
import { errorMessage, LicError } from '@lic/interfaces';
import { localServers } from '@lic/server/src/site/local-site.ts';
import { notResponding } from '@lic/server/src/site/start-command.ts';
import type { ServerAnswer } from '@lic/vendor';
import { draftConfig } from '../../configure/draft-config.ts';
import { checkAndWrite } from '../../configure/write-server.ts';
import { directoryOf } from '../../vendors/draft-vendor.ts';
import { configureServer } from '../configure-server.ts';
import { identityFor, newRunId, registration, type SetupTask } from '../obtain-license.ts';
import { checkedRank, type OwnRank } from '../own-rank.ts';
import { fits, replacedRank, typedList } from '../replaced-rank.ts';
import { callVendor } from '../vendor-calls.ts';
import { adviceText, type Layout } from './advice-text.ts';
import { restoreOwnData, saveOwnData } from './carried-data.ts';
import type { Acceptance, InstalledServer, MachineFacts, Member } from './facts.ts';
import type { GivenBackup } from './given-backup.ts';
import { inspectServer, leaveEtcd, moveDataAside, renewIdentity } from './server-files.ts';
import type { Machine, ServerWish } from './server-replacement.ts';
import type { Advice, ConfigureStep, MoveAsideStep } from './steps.ts';
import { survey } from './survey.ts';

/** What the command gives to a replacement. */
export interface LocalMachineOptions {
  readonly task: SetupTask & { readonly dir?: string; readonly yes?: boolean };
  readonly vendor: string;
  readonly clockOffsetMs: number;
  readonly isService: boolean;
  readonly backup: GivenBackup | undefined;
  /** Saves the record of a server that is about to be configured. */
  remember(path: string, customer: string): Promise<void>;
  /** Resolves once the server listens. */
  start(path: string): Promise<void>;
}

/** The real machine. Root controls the services, and works on files as their owner. */
export class LocalMachine implements Machine {
  readonly survey = survey;
  readonly #options: LocalMachineOptions;
  readonly #run = newRunId();
  #task: LocalMachineOptions['task'];
  /** The configuration of the server that this command has started. */
  #started: string | undefined;

  constructor(options: LocalMachineOptions) {
    this.#options = options;
    this.#task = options.task;
  }

  get layout(): Layout {
    const { site, dir } = this.#task;
    const existing = site.find(({ vendor }) => vendor === this.#options.vendor);
    return { config: existing?.path ?? this.#newConfigPath(), dir };
  }

  identity(): Promise<IdentityFile> {
    return this.#asOwner(() => identityFor(this.#task, this.#options.vendor));
  }

  typedServers(licensed: readonly string[]): string[] {
    return typedList(this.#task.servers, licensed);
  }

  async chooseRank(licensed: readonly string[]): Promise<OwnRank> {
    const { vendor, clockOffsetMs } = this.#options;
    const typed = this.typedServers(licensed);
    let wanted = { servers: typed.join(), as: this.#task.as };
    if (licensed.length > 1 || typed.length <= 1) {
      using questions = new Questions(process.stdin);
      const { servers, rank } = await replacedRank(this.#task, licensed, questions);
      wanted = { servers: servers.join(), as: servers[rank - 1] };
    }
    const others = this.#task.site.filter((one) => one.vendor !== vendor);
    const runningKey = (await this.identity()).publicKey;
    return this.#asOwner(() => checkedRank({ ...wanted, others, clockOffsetMs, runningKey }));
  }

  async inspect(): Promise<MachineFacts> {
    const { vendor, isService, backup } = this.#options;
    const servers: InstalledServer[] = [];
    await this.#asOwner(async () => {
      this.#task = { ...this.#task, site: await localServers(this.#task.first) };
      for (const local of this.#task.site) {
        try {
          servers.push(await inspectServer(local));
        } catch (error) {
          // A mistake in another vendor's files must not stop this one's set-up.
          if (local.vendor === vendor) throw error;
        }
      }
    });
    const silent = servers.find(({ path, isRunning }) => path === this.#started && !isRunning);
    if (silent !== undefined) throw notResponding(silent.path);
    const given = { hasBackup: backup !== undefined, isLossConfirmed: this.#task.yes === true };
    return { identity: await this.identity(), servers, isService, ...given };
  }

  askForSale(): Promise<ServerAnswer<'sale'>> {
    return callVendor(this.#task, 'sale', { key: this.#task.key });
  }

  async askToReplace(wish: ServerWish): Promise<ServerAnswer<'replace'>> {
    const body = await registration(this.#task.key, wish, await this.identity(), { call: 'replace', run: this.#run });
    return callVendor(this.#task, 'replace', body);
  }

  tell(advice: Advice): void {
    for (const line of adviceText(advice, this.layout)) print(plain(line));
  }

  renewIdentity(): Promise<void> {
    return this.#asOwner(() => renewIdentity(this.layout.config, this.#task.site));
  }

  async stopService(path: string): Promise<void> {
    this.#started = undefined;
    try {
      services.stop(path);
    } catch (error) {
      throw new LicError('NO_SERVER', `${errorMessage(error)} Stop it manually, and rerun the command.`);
    }
  }

  saveOwnData(path: string): Promise<void> {
    return this.#asOwner(() => saveOwnData(path));
  }

  restoreOwnData(path: string): Promise<void> {
    return this.#asOwner(() => restoreOwnData(path));
  }

  moveDataAside(step: MoveAsideStep): Promise<void> {
    return this.#asOwner(() => moveDataAside(step));
  }

  leaveEtcd(path: string): Promise<void> {
    return this.#asOwner(() => leaveEtcd(path));
  }

  async configure({ path, licenseText, reached }: ConfigureStep, acceptance: Acceptance): Promise<string> {
    const { vendorKey, customer } = acceptance;
    const { license } = await verifyLicenses(licenseText, vendorKey);
    const servers = await this.#listFor(configuredServers({}, license), acceptance, reached);
    const config = path ?? this.#newConfigPath();
    return this.#asOwner(async () => {
      // The record comes first, because it makes a repeated command go on with the replacement.
      prepareDirectory(dirname(config));
      await makeDirectory(dirname(config));
      await this.#options.remember(config, customer);
      if (path !== undefined) {
        using questions = new Questions(process.stdin);
        const options = { config, servers, web: true, force: true };
        const files = await draftConfig(options, questions, { license, licenseText, vendorKey });
        await checkAndWrite({ ...files, config }, { force: true });
      }
      const site = await localServers(this.#task.first);
      return configureServer({ ...this.#task, site, servers }, { license: licenseText, vendorKey });
    });
  }

  async restoreBackup(path: string): Promise<void> {
    await this.#asOwner(async () => this.#options.backup?.restore(path));
  }

  async start(path: string): Promise<void> {
    await this.#options.start(path);
    this.#started = path;
  }

  /** The list to configure, or undefined for the license's. */
  async #listFor(members: readonly Member[], { earlier }: Acceptance, reached: readonly Member[]) {
    const { publicKey } = await this.identity();
    const licensed = members.map(({ address }) => address);
    const typed = this.typedServers(licensed);
    const rank = members.findIndex(({ key }) => key === publicKey) + 1;
    const former = earlier.flat().map(({ address }) => address);
    if (!(await fits(typed, { servers: licensed, rank }, former))) return undefined;
    // A typed address is another name of a server, unless that server answers only at the license's address.
    const answersAt = (key: string, address: string): boolean =>
      reached.some((one) => one.key === key && endpointOf(one.address) === endpointOf(address));
    const list = members.map(({ key, address }, at) => {
      const name = typed[at] ?? address;
      return answersAt(key, address) && !answersAt(key, name) ? address : name;
    });
    return list.join();
  }

  #newConfigPath(): string {
    const { first, site, name } = this.#task;
    return site.length === 0 ? first : join(directoryOf(first, this.#options.vendor, name), vendorConfigName);
  }

  #asOwner<Result>(work: () => Promise<Result>): Promise<Result> {
    return asOwner(this.#task.first, work);
  }
}
