import { endpointOf } from '@lic/core/internal';
import { LicError } from '@lic/interfaces';
import type { SeededRandom } from '@lic/testkit';
import type { AnswerDelay } from '@lic/testkit/internal';
import type { ServerAnswer } from '@lic/vendor';
import type { OwnRank } from '../../own-rank.ts';
import { replacedRank } from '../../replaced-rank.ts';
import type { InstalledServer, MachineFacts, Survey } from '../facts.ts';
import { isBoundElsewhere } from '../plan-request.ts';
import type { Machine, ServerWish } from '../server-replacement.ts';
import type { Advice, ConfigureStep, MoveAsideStep } from '../steps.ts';
import { type File, fileOf, type Host, type Server, type Site, Violation } from './site.ts';
import type { Vendor } from './vendor.ts';

/** The path of the configuration that `lic setup` may change. */
export const ownPath = 'acme/config.yaml';
const foreignPath = 'config.yaml';

/** Ctrl-C, or a power cut. */
export class Interruption extends Error {}

/** What surrounds a machine. */
export interface Surroundings {
  readonly site: Site;
  readonly vendor: Vendor;
  readonly random: SeededRandom;
  /** Any file of the first vendor, from which the second vendor's is made up. */
  readonly sample: File;
  /** Makes the machine answer late. */
  readonly delay?: AnswerDelay;
  /** Whether a fault strikes now. */
  strikes(probability: number): boolean;
  tell(host: Host, advice: Advice): void;
  note(line: string): void;
}

/** One run of `lic setup` on a machine of the model. It checks each step against the state of that machine. */
export class FakeMachine implements Machine {
  readonly #host: Host;
  readonly #list: readonly string[];
  readonly #around: Surroundings;
  readonly #run: string;

  /** `list` is the value of `--servers`. */
  constructor(host: Host, list: readonly string[], around: Surroundings) {
    this.#host = host;
    this.#list = list;
    this.#around = around;
    this.#run = String(around.random.uint32());
    around.delay?.reads(this, 'chooseRank', 'inspect', 'survey', 'askForSale');
    around.delay?.writes(
      this,
      'askToReplace',
      'renewIdentity',
      'stopService',
      'saveOwnData',
      'moveDataAside',
      'leaveEtcd',
      'configure',
      'restoreBackup',
      'restoreOwnData',
      'start',
    );
  }

  typedServers(): readonly string[] {
    return this.#list;
  }

  async chooseRank(licensed: readonly string[]): Promise<OwnRank> {
    const { address } = this.#host;
    if (licensed.length < this.#list.length) return { servers: [...this.#list], rank: this.#list.indexOf(address) + 1 };
    const options = { servers: this.#list.map(endpointOf).join(), as: endpointOf(address) };
    return replacedRank(options, licensed, {
      async ask({ given, read }) {
        if (given === undefined) throw new Violation('The same line does not tell which server a machine replaces.');
        return read(given);
      },
    });
  }

  async inspect(): Promise<MachineFacts> {
    const { address, hostId, identity, server, isService, hasBackup, isLossConfirmed = false } = this.#host;
    const servers = this.#foreignServers();
    if (server !== undefined)
      servers.push({
        path: ownPath,
        address,
        license: server.file.license,
        licenseText: server.file.text,
        hasLedger: server.ledger !== undefined,
        storedInstance: this.#around.site.storedInstanceOf(this.#host),
        isHalfRestored: server.hasSavedData === true,
        hasSavedData: server.hasSavedData === true,
        logPlace: server.sharedLog ?? 'disk',
        isReplacing: server.isReplacing,
        isRunning: server.isRunning,
        sighting: this.#around.site.sightingAt(address),
      });
    return { identity: { publicKey: identity.publicKey, hostId }, servers, isService, hasBackup, isLossConfirmed };
  }

  async survey(addresses: readonly string[]): Promise<Survey> {
    return { sightings: addresses.flatMap((address) => this.#around.site.sightingAt(address) ?? []), busy: [] };
  }

  async askForSale(): Promise<ServerAnswer<'sale'>> {
    if (this.#around.strikes(0.05)) throw new LicError('ACTIVATION_UNAVAILABLE', 'The service is down.');
    return this.#around.vendor.sale();
  }

  askToReplace(wish: ServerWish): Promise<ServerAnswer<'replace'>> {
    return this.#around.vendor.post(this.#host, 'replace', wish, this.#run);
  }

  tell(advice: Advice): void {
    this.#around.tell(this.#host, advice);
  }

  async renewIdentity(): Promise<void> {
    this.#begin('renewIdentity', ownPath);
    this.#host.identity = await this.#around.site.newIdentity();
  }

  async stopService(path: string): Promise<void> {
    const server = this.#server('stopService', path);
    if (!this.#host.isService) throw new Violation('There is no service to stop.');
    if (server.isRunning && server.ledger !== undefined)
      throw new Violation('The command has stopped a working server.');
    server.isRunning = false;
  }

  async saveOwnData(path: string): Promise<void> {
    const server = this.#stoppedServer('saveOwnData', path);
    if (server.ledger?.inForce.keys.length !== 1) throw new Violation('There is no single server whose data to save.');
    server.hasSavedData = true;
    server.ledger = undefined;
  }

  async restoreOwnData(path: string): Promise<void> {
    const server = this.#stoppedServer('restoreOwnData', path);
    if (server.hasSavedData !== true) throw new Violation('No data was saved.');
    const founder = this.#host.identity.publicKey;
    server.ledger = { inForce: server.file, voters: [founder], founder };
    server.hasSavedData = false;
  }

  async moveDataAside({ path, keepsSavedData }: MoveAsideStep): Promise<void> {
    const server = this.#stoppedServer('moveDataAside', path);
    server.ledger = undefined;
    if (!keepsSavedData) server.hasSavedData = false;
  }

  async leaveEtcd(path: string): Promise<void> {
    this.#stoppedServer('leaveEtcd', path).sharedLog = undefined;
  }

  async configure({ path = ownPath, licenseText }: ConfigureStep): Promise<string> {
    this.#begin('configure', path);
    const { server } = this.#host;
    if (server?.isRunning === true || server?.ledger !== undefined)
      throw new Violation('A server that runs or has a log has got another license file.');
    if (server?.sharedLog !== undefined)
      throw new Violation('A server has got another license file for its shared log.');
    this.#host.server = {
      ...server,
      file: fileOf(licenseText),
      ledger: undefined,
      isRunning: false,
      isReplacing: true,
    };
    return path;
  }

  async restoreBackup(path: string): Promise<void> {
    const server = this.#stoppedServer('restoreBackup', path);
    const founder = this.#host.identity.publicKey;
    server.ledger = { inForce: server.file, voters: [founder], founder };
  }

  async start(path: string): Promise<void> {
    const server = this.#stoppedServer('start', path);
    const { identity, hostId } = this.#host;
    const { publicKey } = identity;
    if (!server.file.keys.includes(publicKey) || isBoundElsewhere(server.file.license, { publicKey, hostId }))
      throw new Violation('A server was started with a license that is not for its machine.');
    if (server.hasSavedData === true) throw new Violation('A server was started before its data was restored.');
    server.isRunning = true;
  }

  #foreignServers(): InstalledServer[] {
    const { foreign, address } = this.#host;
    if (foreign === undefined) return [];
    const { key, isRunning } = foreign;
    const { license: sample } = this.#around.sample;
    const license = { ...sample, vendor: 'globex', servers: [{ rank: 1, name: 'primary', address, key }] };
    const state = { hasLedger: true, isHalfRestored: false, isReplacing: false, isRunning, sighting: undefined };
    const files = { hasSavedData: false, logPlace: 'disk' as const, storedInstance: undefined };
    return [{ path: foreignPath, address, license, licenseText: 'globex', ...files, ...state }];
  }

  #begin(step: string, path: string): void {
    if (path === foreignPath) throw new Violation(`The step ${step} has touched another vendor's server.`);
    if (this.#around.strikes(0.08)) throw new Interruption();
    this.#around.note(`${this.#host.address}: ${step}`);
  }

  #server(step: string, path: string): Server {
    this.#begin(step, path);
    if (this.#host.server === undefined) throw new Violation(`The step ${step} has no server.`);
    return this.#host.server;
  }

  #stoppedServer(step: string, path: string): Server {
    const server = this.#server(step, path);
    if (server.isRunning) throw new Violation(`The step ${step} has met a running server.`);
    return server;
  }
}
