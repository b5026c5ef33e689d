import type { SectorLoss } from './simulated-file.ts';

/** The kinds of file system call. */
export type CallKind = 'list' | 'open' | 'read' | 'write' | 'sync' | 'rename' | 'remove' | 'syncFolder';

/** A call that is about to run. */
export interface DiskCall {
  readonly kind: CallKind;
  /** The file's name without its directory. */
  readonly name: string;
  /** The requested size of a read or write. */
  readonly bytes: number;
  /** Whether the call modifies the disk. */
  readonly isChange: boolean;
}

/** The faulty outcome of a call. Without `code`, a short read or write. */
export interface CallFault {
  readonly code?: string;
  /** For a write: how many leading bytes are still written. Default: none with a code, else half. */
  readonly writtenBytes?: number;
  /** For a failed sync: which sectors are lost. Default: all. */
  readonly isLost?: SectorLoss;
}

/** A fault for future calls. */
export interface InjectedCallFault extends CallFault {
  /** Whether the fault applies to this call. Asked for each call in turn. */
  readonly meets: (call: DiskCall) => boolean;
  /** How many calls the fault applies to. Default 1. */
  readonly times?: number;
}

/** The calls that need a file descriptor. */
const needsDescriptor = new Set<CallKind>(['open', 'list', 'syncFolder']);

/** The pending and the permanent faults of one disk. */
export class DiskFaults {
  /** Nothing can be written or renamed: mounted read-only. */
  isReadOnly = false;
  /** No file can be opened: the process has too many open. */
  hasNoHandles = false;
  #waiting: { readonly fault: InjectedCallFault; left: number }[] = [];

  /** Returns a function that cancels the fault. */
  inject(fault: InjectedCallFault): () => void {
    const waiting = { fault, left: fault.times ?? 1 };
    this.#waiting.push(waiting);
    return () => {
      this.#waiting = this.#waiting.filter((each) => each !== waiting);
    };
  }

  /** Cancels all pending faults. */
  forget(): void {
    this.#waiting = [];
  }

  /** Takes the fault that applies to this call, if any. */
  take(call: DiskCall): CallFault | undefined {
    if (this.isReadOnly && call.isChange) return { code: 'EROFS' };
    if (this.hasNoHandles && needsDescriptor.has(call.kind)) return { code: 'EMFILE' };
    if (this.#waiting.length === 0) return undefined;
    const met = this.#waiting.find(({ fault }) => fault.meets(call));
    if (met === undefined) return undefined;
    met.left--;
    if (met.left === 0) this.#waiting = this.#waiting.filter((each) => each !== met);
    return met.fault;
  }
}
