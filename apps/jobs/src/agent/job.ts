import type { SeatRequest } from '@lic/common/src/command-line/seat-options.ts';
import type { Purpose } from '@lic/common/src/remote/server-list.ts';
import { errorCode, errorMessage, LicError } from '@lic/interfaces';
import { grantedLine, type QueuePlace, type Refusal, type SeatEvent, type TakeOptions } from '../seats/held-seats.ts';
import type { JobSeats } from './idle-seats.ts';
import type { AgentReport } from './report.ts';
import { readRequest } from './requests.ts';

/** The agent's end of a job's connection. */
export interface JobConnection {
  /** Sends one line of JSON. */
  send(answer: object): void;
  /** Ends the connection after everything was sent. */
  end(): void;
}

/** The agent's functions that a job calls. */
export interface JobParts {
  take(wanted: SeatRequest, purpose: Purpose, options: TakeOptions): Promise<JobSeats | Refusal>;
  /** Hands the seats back to the agent. `isReusable` says that they are certainly still valid for the next job. */
  putBack(seats: JobSeats, isReusable: boolean): void;
  report(): AgentReport;
  /** The job has ended. */
  over(): void;
}

/** A job's connection. It may ask for seats once, and holds them until it ends. */
export class Job {
  readonly #connection: JobConnection;
  readonly #parts: JobParts;
  readonly #gone = new AbortController();
  #wanted: SeatRequest | undefined;
  #isQueued = false;
  #seats: JobSeats | undefined;
  #isReusable = true;

  constructor(connection: JobConnection, parts: JobParts) {
    this.#connection = connection;
    this.#parts = parts;
  }

  get seats(): JobSeats | undefined {
    return this.#seats;
  }

  /** The features for which this job is queued on the servers. */
  get waitsFor(): readonly string[] {
    return this.#isQueued && this.#seats === undefined ? (this.#wanted?.features ?? []) : [];
  }

  /** Processes a line from the job. */
  async receive(line: string): Promise<void> {
    try {
      const request = readRequest(line);
      if (request.t === 'status') this.#connection.send(this.#parts.report());
      else await this.#checkout(request.wanted, request.purpose);
    } catch (error) {
      this.refuse(error);
    }
  }

  /** Sends an error and ends the connection. */
  refuse(error: unknown): void {
    this.#sendAndClose({ granted: false, code: errorCode(error), message: errorMessage(error) });
  }

  /** Notifies the job that the agent stops renewing its seats. They are not put back, since the job may still work. */
  dismiss(): void {
    const grants = this.#seats?.held.grants ?? [];
    for (const { id } of grants)
      this.#connection.send({
        event: 'ended',
        code: 'agentStopped',
        ...(grants.length > 1 ? { grant: id } : {}),
      } satisfies SeatEvent);
    this.#seats = undefined;
    this.#connection.end();
    this.closed();
  }

  /** The connection has ended, perhaps because the job was killed. */
  closed(): void {
    if (this.#gone.signal.aborted) return;
    this.#gone.abort();
    const seats = this.#seats;
    this.#seats = undefined;
    this.#parts.over();
    if (seats === undefined) return;
    seats.held.listen(() => {});
    this.#parts.putBack(seats, this.#isReusable);
  }

  async #checkout(wanted: SeatRequest, purpose: Purpose): Promise<void> {
    if (this.#wanted !== undefined)
      throw new LicError(
        'INVALID_REQUEST',
        'Only one seat request is allowed per connection. Open a new connection for each request.',
      );
    this.#wanted = wanted;
    const onQueued = (place: QueuePlace): void => {
      this.#isQueued = true;
      this.#connection.send({ event: 'queued', ...place });
    };
    const outcome = await this.#parts.take(wanted, purpose, { signal: this.#gone.signal, onQueued });
    if ('granted' in outcome) this.#sendAndClose(outcome);
    else if (this.#gone.signal.aborted) this.#parts.putBack(outcome, true);
    else this.#hold(outcome);
  }

  #hold(seats: JobSeats): void {
    this.#seats = seats;
    // The job uses its seats until its connection ends.
    seats.held.deferAcknowledgement();
    this.#connection.send(grantedLine(seats.held.grants));
    seats.held.listen((event) => {
      if (event.event === 'lost' || event.event === 'ended') this.#isReusable = false;
      this.#connection.send(event);
    });
  }

  #sendAndClose(answer: Refusal): void {
    if (this.#gone.signal.aborted) return;
    this.#connection.send(answer);
    this.#connection.end();
  }
}
