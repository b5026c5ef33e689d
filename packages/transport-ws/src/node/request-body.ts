import type { IncomingMessage } from 'node:http';
import { finished } from 'node:stream/promises';
import type { ReadBodyOptions } from '@lic/interfaces';
import { bodyTooLarge } from '@lic/interfaces/internal';
import { limits } from '@lic/overload';

const { unaskedBytesMax, skippedBytesMax } = limits.http;
const empty = Buffer.alloc(0);

/**
 * Collects the body of a request in one buffer. The request's stream would keep an object for each chunk, so chunks of
 * one byte would take hundreds of times their size.
 */
export class RequestBody {
  readonly #request: IncomingMessage;
  #buffer: Buffer = empty;
  #receivedBytes = 0;
  #reader: (Required<ReadBodyOptions> & { reject(error: Error): void }) | undefined;
  #isSkipped = false;
  #isAnswered = false;

  constructor(request: IncomingMessage) {
    this.#request = request;
  }

  /** Takes the next part of the body. Returns whether the socket may read on. */
  add(chunk: Buffer): boolean {
    const at = this.#receivedBytes;
    this.#receivedBytes += chunk.length;
    this.#checkLength();
    if (this.#isSkipped) return this.#receivedBytes <= skippedBytesMax;
    if (this.#receivedBytes > this.#buffer.length) this.#grow();
    chunk.copy(this.#buffer, at);
    return this.#reader !== undefined || this.#receivedBytes <= unaskedBytesMax;
  }

  /** See `HttpExchange.readBody`. */
  read(options: ReadBodyOptions = {}): Promise<Uint8Array> {
    const { bytesMax = Number(this.#request.headers['content-length'] ?? skippedBytesMax), onGrow = () => {} } =
      options;
    return new Promise((resolve, reject) => {
      this.#reader = { bytesMax, onGrow, reject };
      onGrow(this.#buffer.length);
      this.#checkLength();
      finished(this.#request.resume()).then(() => resolve(this.#buffer.subarray(0, this.#receivedBytes)), reject);
    });
  }

  /** Skips the rest of the body after the answer is sent, so that the connection can carry the next request. */
  answered(): void {
    this.#isAnswered = true;
    if (this.#reader === undefined) this.#isSkipped = true;
    this.#checkLength();
    // Otherwise Node would skip the rest by itself, without a limit.
    this.#request.resume();
  }

  #checkLength(): void {
    if (!this.#isSkipped && this.#reader !== undefined && this.#receivedBytes > this.#reader.bytesMax) {
      this.#reader.reject(bodyTooLarge(this.#reader.bytesMax));
      this.#isSkipped = true;
    }
    if (!this.#isSkipped) return;
    this.#buffer = empty;
    if (this.#isAnswered && this.#receivedBytes > skippedBytesMax) this.#request.socket.destroy();
  }

  #grow(): void {
    const doubled = Math.min(2 * this.#buffer.length, this.#reader?.bytesMax ?? unaskedBytesMax);
    this.#buffer = Buffer.concat([this.#buffer], Math.max(doubled, this.#receivedBytes));
    this.#reader?.onGrow(this.#buffer.length);
  }
}
