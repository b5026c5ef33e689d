import { computed, signal } from '@preact/signals';
import type { ActivePolicy } from '../api/admin-results.ts';

/** The edited text, and the policy that was active when editing began. */
export interface PolicyDraft {
  readonly text: string;
  readonly base: ActivePolicy;
}

/** Everything that one person has typed and not sent. */
export interface OwnDrafts {
  readonly policy?: PolicyDraft;
  /** Oldest first. */
  readonly discardedPolicies?: readonly PolicyDraft[];
  /** The texts of fields, by the title of their dialog and then by their name. */
  readonly dialogs?: Readonly<Record<string, Readonly<Record<string, string>> | undefined>>;
  /** The fields of a forecast, by the user whom it is about and then by their name. */
  readonly forecasts?: Readonly<Record<string, Readonly<Record<string, string>>>>;
}

interface StoredText {
  read(): string | undefined;
  /** Returns false if the storage is full or disabled. */
  write(value: string | undefined): boolean;
}

/** Keeps the drafts of each person who has used this tab, and shows only those of the present author. */
export class Drafts {
  /** Who is signed in, or was until the access ended. */
  readonly author = signal<string | undefined>(undefined);
  readonly own = computed((): OwnDrafts => {
    const name = this.author.value;
    return name === undefined ? {} : (this.#edited.value.get(name) ?? this.#read(name));
  });

  /** The authors whose policy draft is not in the storage, so that leaving the page loses it. */
  readonly unstored = signal<readonly string[]>([]);

  readonly #storageOf: (author: string) => StoredText;
  /** The storage may be full or disabled, so it is only a copy. */
  readonly #edited = signal<ReadonlyMap<string, OwnDrafts>>(new Map());

  constructor(storageOf: (author: string) => StoredText) {
    this.#storageOf = storageOf;
  }

  change(changes: OwnDrafts): void {
    const drafts = { ...this.own.peek(), ...changes };
    this.#replace(drafts, JSON.stringify(drafts));
  }

  /** Removes the present author's drafts from the browser. */
  erase(): void {
    this.#replace({}, undefined);
  }

  #replace(drafts: OwnDrafts, text: string | undefined): void {
    const name = this.author.peek();
    if (name === undefined) return;
    const isStored = this.#storageOf(name).write(text);
    const others = this.unstored.peek().filter((other) => other !== name);
    this.unstored.value = isStored || drafts.policy === undefined ? others : [...others, name];
    this.#edited.value = new Map(this.#edited.peek()).set(name, drafts);
  }

  #read(name: string): OwnDrafts {
    try {
      return JSON.parse(this.#storageOf(name).read() ?? '{}') as OwnDrafts;
    } catch {
      return {};
    }
  }
}
