import type { PolicyDocument, PolicyRule, RequesterAttributes, SelectorKind } from '../../../policy/document.ts';
import type { CheckoutItem } from '../../commands/commands.ts';
import { nameMatchingVersion } from '../../contract/ledger-versions.ts';
import type { GrantView, HolderView } from '../../contract/views.ts';
import { ModelDirectory } from './model-directory.ts';
import type { Borrowed, Client, Held, Joint, Lingering, Named, Share, Waiting } from './model-records.ts';
import { hasName, isPerson, loginsOf, personOf } from './model-subjects.ts';
import { sum } from './model-terms.ts';

/** The request of a checkout or a queue entry. */
export type Ask = CheckoutItem & {
  readonly session: string;
  readonly named?: Named;
  readonly address?: string | undefined;
  readonly booking?: string | undefined;
  readonly book?: boolean | undefined;
  readonly joint?: Joint | undefined;
  /** A draw from a booking may pass the checkouts that wait for a limit. */
  readonly isDraw?: boolean;
};

const ipAddress = /^(\d+(\.\d+){3}|[\da-f]*(:[\da-f]*){2,7})$/;

type Counted = Pick<Held, 'count' | 'share'>;

/** The model's policy. It searches the rules linearly, and counts seats by scanning all holders. */
export class ModelPolicy {
  policy: PolicyDocument | null = null;
  protected ledgerVersion = 0;
  protected readonly directory = new ModelDirectory();
  held: Held[] = [];
  /** Keyed by arrival. */
  waiting: Waiting[] = [];
  /** The checkouts that wait for a limit, by arrival. */
  outside: Waiting[] = [];
  borrowed: Borrowed[] = [];
  lingering: Lingering[] = [];
  readonly clients = new Map<string, Client>();

  /** The rules of a kind that apply to the requester: the feature's own, then those for all features. */
  protected rulesFor(kind: PolicyRule['kind'], feature: string, requester: RequesterAttributes): readonly PolicyRule[] {
    return [...this.#of(kind, feature, requester), ...this.#of(kind, '*', requester)];
  }

  #of(kind: PolicyRule['kind'], feature: string, requester: RequesterAttributes): readonly PolicyRule[] {
    const rules = this.policy?.rules.filter((rule) => rule.kind === kind && rule.feature === feature) ?? [];
    const named = rules.filter((rule) => rule.name !== '*' && this.#isNamed(rule, requester));
    const each = rules.filter(
      ({ name, by }) =>
        name === '*' &&
        requester[by as keyof RequesterAttributes] !== '' &&
        !named.some((other) => other.by === by && this.#isOwn(other, requester)),
    );
    const { via } = requester;
    const isOfService = (rule: PolicyRule) =>
      via !== undefined &&
      (kind === 'exclude' || kind === 'max') &&
      (rule.by === 'user' || rule.by === 'group') &&
      rule.name !== '*' &&
      this.#isNamed(rule, { ...requester, user: via });
    return [...new Set([...named, ...each, ...rules.filter(isOfService)])];
  }

  /** Whether a matching rule replaces the one for `*`. A pattern does not, nor an exclusion under another domain. */
  #isOwn({ by, name = '' }: PolicyRule, { user }: RequesterAttributes): boolean {
    const policy = this.policy!;
    if ((by === 'user' || by === 'host') && policy.patterns && /[*?]/.test(name)) return false;
    return by !== 'user' || personOf(policy, name) === personOf(policy, user);
  }

  #isNamed({ kind, by, name }: PolicyRule, requester: RequesterAttributes): boolean {
    const policy = this.policy!;
    const isAnyDomain = kind === 'exclude' && this.ledgerVersion >= nameMatchingVersion;
    const aliases = isAnyDomain ? loginsOf(requester.user.toLowerCase()) : [];
    const isUser = (written: string) =>
      isPerson(policy, written, requester.user) ||
      aliases.some((alias) => hasName(policy, personOf(policy, written), alias));
    switch (by as SelectorKind) {
      case 'user':
        return isUser(name!);
      case 'group': {
        const linked = policy.directoryGroups?.[name!];
        const logins = [personOf(policy, requester.user), ...aliases];
        const rules = linked === undefined ? [] : logins.map((login) => this.directory.rulesFor(linked, login));
        if (rules.includes('all') || (rules.includes('exclusions') && kind === 'exclude')) return true;
        return policy.groups[name!]!.some(isUser);
      }
      case 'host':
        return hasName(policy, name!, requester.host);
      case 'hostGroup':
        return policy.hostGroups[name!]!.some((member) => hasName(policy, member, requester.host));
      case 'address':
        return isInRange(requester.address, name!);
      default:
        return requester[by as keyof RequesterAttributes] === name;
    }
  }

  /** Whom a request, a grant or a queue entry is for. */
  protected whoIs({ session, named = {} }: Pick<Ask, 'session' | 'named'>): HolderView {
    const client = this.clients.get(session)!;
    const { user = client.user, project = client.project, label } = named;
    const via = user === client.user ? {} : { via: client.user };
    return { user, host: client.host, ...(project && { project }), ...via, ...(label && { label }) };
  }

  protected attributesOf(ask: Pick<Ask, 'session' | 'named' | 'display' | 'address'>): RequesterAttributes {
    const { display = '', address = '' } = ask;
    const { user, host, project = '', via } = this.whoIs(ask);
    const { product = '' } = this.clients.get(ask.session)!;
    // Rules know only IP addresses, so a client of another transport has none.
    return { user, host, project, product, display, via, address: ipAddress.test(address) ? address : '' };
  }

  protected setting(kind: PolicyRule['kind'], feature: string): PolicyRule | undefined {
    const rules = this.policy?.rules.filter((rule) => rule.kind === kind) ?? [];
    return rules.find((rule) => rule.feature === feature) ?? rules.find((rule) => rule.feature === '*');
  }

  /** The rule that excludes the requester, with the denial code. */
  protected barredBy(ask: Ask): { readonly code: 'EXCLUDED' | 'NOT_INCLUDED'; readonly line: number } | null {
    const requester = this.attributesOf(ask);
    const excluded = this.rulesFor('exclude', ask.feature, requester);
    if (excluded.length > 0) return { code: 'EXCLUDED', line: Math.min(...excluded.map(({ line }) => line)) };
    const lists = [ask.feature, '*'].map((feature) =>
      this.policy?.rules.filter((rule) => rule.kind === 'include' && rule.feature === feature),
    );
    const list = lists.find((rules) => rules !== undefined && rules.length > 0);
    if (list === undefined) return null;
    const isIn = this.#of('include', list[0]!.feature, requester).length > 0;
    return isIn ? null : { code: 'NOT_INCLUDED', line: list[0]!.line };
  }

  /** How many more seats each `max` rule allows the requester. */
  protected lets(ask: Ask): readonly { key: string; rule: PolicyRule; line: number; left: number }[] {
    const requester = this.attributesOf(ask);
    return this.rulesFor('max', ask.feature, requester)
      .map((rule) => ({
        key: `${ask.feature} ${this.policy!.rules.indexOf(rule)} ${this.#subject(rule, requester)}`,
        rule,
        line: rule.line,
        left: rule.count! - this.#has(rule, ask.feature, this.#subject(rule, requester)),
      }))
      .sort((a, b) => a.line - b.line);
  }

  /** Whether a holder exceeds a `max` rule, which can happen because a new policy evicts nobody. */
  isBeyondLimits(): boolean {
    return this.held.some((grant) => {
      const [feature = ''] = (grant.as ?? grant.pool).split(' ');
      return this.lets({ ...grant, feature }).some(({ left }) => left < 0);
    });
  }

  /** Whether seats of the feature are reserved for this grant's holder. */
  hasReservation({ session, checkoutSeq, feature }: Pick<GrantView, 'session' | 'checkoutSeq' | 'feature'>): boolean {
    const grant = this.held.find((one) => one.session === session && one.seq === checkoutSeq);
    return grant !== undefined && this.unusedReservations(feature, { ...grant, feature }).length > 0;
  }

  /** The line of the first `max` rule that the request would exceed. `share` is the share that it would join. */
  protected beyond(ask: Ask, share: Share | null): number | undefined {
    return this.lets(ask).find(({ key, line, left }) => {
      const more = ask.count - this.#partInShare(line, ask, share);
      return more > 0 && (more > left || (ask.isDraw !== true && this.isLimitAwaited(key)));
    })?.line;
  }

  /** Whether a waiter stands at the limit with this key. */
  protected isLimitAwaited(_key: string): boolean {
    return false;
  }

  /** All waiting checkouts, in the queue or outside it, by arrival. */
  entries(): readonly Waiting[] {
    return [...this.waiting, ...this.outside].sort((a, b) => a.serial - b.serial);
  }

  /** Seats of the share that count for the requester by this rule already. */
  #partInShare(line: number, ask: Ask, share: Share | null): number {
    const rule = this.policy!.rules.find((one) => one.line === line)!;
    const whose = this.#subject(rule, this.attributesOf(ask));
    const parts = this.#counted(rule, ask.feature, whose).filter((grant) => grant.share === share);
    return share === null ? 0 : Math.max(0, ...parts.map(({ count }) => count));
  }

  /** The feature's unused reserved seats. With `ask`, only those reserved for it. */
  reserved(feature: string, ask?: Ask): number {
    return sum(this.unusedReservations(feature, ask).map(({ unused }) => unused));
  }

  protected unusedReservations(feature: string, ask?: Ask): readonly { rule: PolicyRule; unused: number }[] {
    const all = [feature, '*'].flatMap((name) => this.policy?.rules.filter(isReserving(name)) ?? []);
    const rules = ask === undefined ? all : this.rulesFor('reserve', feature, this.attributesOf(ask));
    return rules.map((rule) => {
      const lingering = this.lingering.filter(
        ({ pool, client }) =>
          pool.split(' ')[0] === feature &&
          client !== undefined &&
          this.rulesFor('reserve', feature, client).includes(rule),
      );
      const used = sumOfSeats(this.#takenOf(rule, feature, '')) + sum(lingering.map(({ count }) => count));
      return { rule, unused: Math.max(0, rule.count! - used) };
    });
  }

  protected priorityOf({ joint, ...ask }: Ask): number {
    if (joint !== undefined) return Math.min(...joint.features.map((feature) => this.priorityOf({ ...ask, feature })));
    const requester = this.attributesOf(ask);
    const own = this.#of('priority', ask.feature, requester);
    const rules = own.length > 0 ? own : this.#of('priority', '*', requester);
    return Math.max(0, ...rules.map(({ count }) => count!));
  }

  /** All queued checkouts, by priority and then arrival. */
  queue(): readonly Waiting[] {
    return [...this.waiting].sort((a, b) => this.priorityOf(b) - this.priorityOf(a));
  }

  #has(rule: PolicyRule, feature: string, whose: string): number {
    const waits = this.waiting.filter((entry) => this.#countsFor(rule, feature, entry, whose));
    const seats = waits.map((entry) => (entry.feature === feature ? entry.count : this.awaitedOf(feature, entry)));
    return sumOfSeats(this.#counted(rule, feature, whose)) + sum(seats);
  }

  /** The most seats of another feature that a queued checkout could take. */
  protected awaitedOf(_feature: string, _entry: Waiting): number {
    return 0;
  }

  /**
   * The seats that a limit counts: those of the feature's pools, and those of other pools that were taken as this
   * feature.
   */
  #counted(rule: PolicyRule, feature: string, whose: string): readonly Counted[] {
    const asIt = this.#all().filter(
      ({ as, ...taken }) => as?.split(' ')[0] === feature && this.#countsFor(rule, feature, { as, ...taken }, whose),
    );
    return [
      ...this.#takenOf(rule, feature, whose),
      ...asIt.map(({ count, price, share }) => ({ count: Math.floor(count / price), share })),
    ];
  }

  /** Seats of the feature's pools. */
  #takenOf(rule: PolicyRule, feature: string, whose: string): readonly Counted[] {
    return this.#all().filter(
      (taken) => taken.pool.split(' ')[0] === feature && this.#countsFor(rule, feature, taken, whose),
    );
  }

  /** The subject that a rule counts for. With `*`, each subject is counted separately. */
  #subject({ by, name }: PolicyRule, requester: RequesterAttributes): string {
    if (name !== '*') return '';
    return by === 'user'
      ? personOf(this.policy!, requester.user)
      : requester[by as Exclude<keyof RequesterAttributes, 'via'>];
  }

  #all(): readonly (Held | Borrowed)[] {
    return [...this.held, ...this.borrowed];
  }

  #countsFor(rule: PolicyRule, feature: string, what: Held | Waiting | Borrowed, whose: string): boolean {
    const requester = 'requester' in what ? what.requester : this.attributesOf(what);
    return this.rulesFor(rule.kind, feature, requester).includes(rule) && this.#subject(rule, requester) === whose;
  }
}

function isReserving(name: string): (rule: PolicyRule) => boolean {
  return ({ kind, feature }) => kind === 'reserve' && feature === name;
}

/** A share counts once, with the seats of its largest grant. */
function sumOfSeats(grants: readonly Counted[]): number {
  const shares = new Set(grants.flatMap(({ share }) => share ?? []));
  const largest = [...shares].map((share) =>
    Math.max(...grants.filter((grant) => grant.share === share).map(({ count }) => count)),
  );
  return sum([...grants.filter(({ share }) => share === null).map(({ count }) => count), ...largest]);
}

/** Compares bit by bit. */
function isInRange(address: string, range: string): boolean {
  const [base = '', length] = range.split('/');
  if (address === '' || address.includes(':') !== base.includes(':')) return false;
  const of = bits(address);
  return of.slice(0, Number(length ?? of.length)) === bits(base).slice(0, Number(length ?? of.length));
}

function bits(address: string): string {
  if (!address.includes(':')) return binary(address.split('.'), 10, 8);
  const [head = [], tail = []] = address.split('::').map((part) => part.split(':').filter((group) => group !== ''));
  const missing = Array.from({ length: 8 - head.length - tail.length }, () => '0');
  return binary([...head, ...missing, ...tail], 16, 16);
}

function binary(parts: readonly string[], radix: number, width: number): string {
  return parts.map((part) => Number.parseInt(part, radix).toString(2).padStart(width, '0')).join('');
}
