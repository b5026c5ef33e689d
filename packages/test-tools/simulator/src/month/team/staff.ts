import { formatPersonalKey, personalPublicKeyOf, personalSecretBytes, personalSecretOf } from '@lic/core/internal';
import type { AdminRequest } from '@lic/protocol';
import { verbResults } from '@lic/protocol/internal/api';
import { dayMs } from '@lic/runtime/internal/durations';
import type { SeededRandom } from '@lic/testkit';
import { isLockedOut } from '../model/key-check.ts';
import { promised } from '../model/knowledge.ts';
import type { KeyEnd, TeamKey } from '../model/team-key.ts';
import type { HostedSale } from '../world/vendor.ts';
import type { Computer, Scene } from './computer.ts';
import { Program } from './program.ts';
import type { Team } from './team.ts';

type Member = Computer<Program>;

/** The manual's wait between `lic user require off` and a move. */
const reportMs = 60_000;

/** The name of a key differs from the one that its computer claims. */
const nameOf = (member: Member): string => `user-of-${member.name}`;

/** All that the administrator of hosted seats does with keys. Each action tells the model. */
export class Staff {
  readonly #scene: Scene;
  readonly #team: Team;
  readonly #adminSecret: string;
  readonly #licenseKey: TeamKey;
  readonly #random: SeededRandom;
  readonly #leavers = new Set<Member>();

  constructor(scene: Scene, team: Team, sale: HostedSale) {
    this.#scene = scene;
    this.#team = team;
    this.#adminSecret = sale.adminSecret;
    this.#licenseKey = { text: sale.key, name: undefined, ends: [] };
    this.#random = scene.timeline.world.random.fork('staff');
  }

  get wereKeysRequired(): boolean {
    return this.#licenseKey.ends.length > 0;
  }

  /** Everybody enters a key. In a team with personal keys, a few stay with the license key, and a few keys expire. */
  async handOutKeys({ hasPersonalKeys }: { readonly hasPersonalKeys: boolean }): Promise<void> {
    const team = this.#team;
    const random = this.#random;
    await team.habitsOf(team.administrator).enterKey(this.#licenseKey);
    for (const member of team.members) {
      const forMs = random.chance(0.2) ? random.between(dayMs, 20 * dayMs) : undefined;
      const key = hasPersonalKeys && random.chance(0.85) ? await this.#issue(member, forMs) : this.#licenseKey;
      await team.habitsOf(member).enterKey(key);
    }
  }

  /** Removes somebody, if possible in the middle of their work. The leaver keeps trying for the rest of the month. */
  async removeSomebody(): Promise<void> {
    const people = this.#staying.filter(({ kind, keys }) => kind !== 'runner' && keys.at(-1) !== this.#licenseKey);
    const leaver = this.#pick(people, isWorking);
    if (leaver === undefined) return;
    this.#leavers.add(leaver);
    const request: AdminRequest = { verb: 'userRemove', names: [nameOf(leaver)] };
    await this.#end(personalKeysOf(leaver), 'KEY_REMOVED', () => this.#administer(request));
    await this.#team.interrupt(leaver, (habits) => habits.askForSeat());
  }

  /** Gives a new key to somebody, often to one who is locked out. They try the old key, and then the new one. */
  async replaceKey(): Promise<void> {
    const { knowledge } = this.#scene;
    const needsKey = ({ keys }: Member): boolean => isLockedOut(keys.slice(-1), knowledge.nowMs, knowledge);
    const available = this.#staying.filter((member) => this.#team.isAvailable(member));
    const member = this.#pick(available, this.#random.pick([needsKey, isWorking]));
    if (member === undefined) return;
    await this.#team.interrupt(member, async (habits) => {
      const key = await this.#end(personalKeysOf(member), 'KEY_REPLACED', () => this.#issue(member));
      await habits.askForSeat();
      await habits.enterKey(key);
      await habits.askForSeat();
    });
  }

  async requireKeys(): Promise<void> {
    const request: AdminRequest = { verb: 'userRequire', isRequired: true };
    await this.#end([this.#licenseKey], 'KEY_REQUIRED', () => this.#administer(request));
    const latecomer = this.#staying.find(({ keys }) => keys.at(-1) === this.#licenseKey);
    if (latecomer !== undefined) await this.#team.interrupt(latecomer, (habits) => habits.askForSeat());
  }

  /** Lets the license key take seats again, as a move demands, and waits until the office knows that. */
  async stopRequiringKeys(): Promise<void> {
    const inForce = this.#licenseKey.ends.find(({ latestMs }) => latestMs < Infinity);
    if (inForce === undefined) return;
    inForce.latestMs = Infinity;
    // A running program may not have noticed yet that a restart has cut its connection.
    const program = await Program.start(this.#scene, this.#team.administrator);
    this.#scene.timeline.note('the administrator stops requiring keys');
    await program.administer({ verb: 'userRequire', isRequired: false }, this.#adminSecret);
    await this.#scene.timeline.pass(reportMs);
  }

  get #staying(): Member[] {
    return this.#team.members.filter((member) => !this.#leavers.has(member));
  }

  #pick(members: readonly Member[], isPreferred: (member: Member) => boolean): Member | undefined {
    if (members.length === 0) return undefined;
    return this.#random.pick(members.some(isPreferred) ? members.filter(isPreferred) : members);
  }

  async #issue(member: Member, forMs?: number): Promise<TeamKey> {
    const { knowledge } = this.#scene;
    const name = nameOf(member);
    const secret = personalSecretOf(this.#random.bytes(personalSecretBytes));
    const users = [{ name, key: await personalPublicKeyOf(secret) }];
    const isJob = member.kind === 'runner';
    const expiry = forMs === undefined ? {} : { forMs };
    const beganMs = knowledge.nowMs;
    const result = await this.#administer({ verb: 'userAdd', users, isJob, replace: true, ...expiry });
    const { label, added } = verbResults.userAdd.parse(result);
    const check = added[0]?.check;
    if (check === undefined) throw new Error(`${name} has got no key.`);

    const text = formatPersonalKey({ label, secret, check });
    if (forMs === undefined) return { text, name, ends: [] };
    const latestMs = knowledge.nowMs + forMs + promised.slackMs;
    return { text, name, ends: [{ code: 'KEY_EXPIRED', earliestMs: beganMs + forMs, latestMs }] };
  }

  async #end<Result>(keys: readonly TeamKey[], code: KeyEnd['code'], action: () => Promise<Result>): Promise<Result> {
    const { knowledge } = this.#scene;
    const end = { code, earliestMs: knowledge.nowMs, latestMs: Infinity };
    for (const { ends } of keys) ends.push(end);
    const result = await action();
    end.latestMs = knowledge.nowMs;
    return result;
  }

  async #administer(request: AdminRequest): Promise<object> {
    this.#scene.timeline.note(`the administrator sends ${JSON.stringify(request)}`);
    const program = await this.#team.administratorsProgram();
    return program.administer(request, this.#adminSecret);
  }
}

function isWorking({ programs }: Member): boolean {
  return [...programs].some(({ hasSeat }) => hasSeat);
}

function personalKeysOf({ keys }: Member): TeamKey[] {
  return keys.filter(({ name }) => name !== undefined);
}
