import { once } from 'node:events';
import { lstat, rm, stat } from 'node:fs/promises';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { dirname } from 'node:path';
import { makeDirectory } from '@lic/common/src/files/make-directory.ts';
import { errorCode, LicError } from '@lic/interfaces';
import { readLines } from '../seats/agent-lines.ts';
import { whyNoSocket } from '../seats/agent-socket-path.ts';
import type { Agent } from './agent.ts';

/** Connections that may wait to be accepted; the system may allow fewer. */
const backlog = 4_096;
/** The maximum unread output of a job, in characters. A job that exceeds it is disconnected. */
const unreadMax = 1_048_576;
/** Only the user may open the directory and the socket. */
const privateMask = 0o077;

/**
 * Listens for jobs at a Unix socket that only this user can open, or at a named pipe, to which Windows lets only this
 * user and administrators write. Throws `ALREADY_RUNNING` if another agent answers
 * there, and `AGENT_SOCKET` if the path can't be used. Closing the server removes the socket.
 */
export async function listenForJobs(agent: Agent, path: string): Promise<Server> {
  const why = whyNoSocket(path);
  if (why !== undefined) throw cannotListen(path, why);
  // A pipe has no directory, and ends with its process.
  const isFile = process.platform !== 'win32';
  if (isFile) await makeSafeDirectory(dirname(path));
  if (await answers(path))
    throw new LicError('ALREADY_RUNNING', `An agent is already listening on ${path}. See \`lic agent status\`.`);
  if (isFile) await removeStale(path);
  // A half-closed connection ends, too: a killed job looks the same.
  const server = createServer((socket) => serve(agent, socket));
  const before = process.umask(privateMask);
  try {
    server.listen({ path, backlog });
    await once(server, 'listening');
  } catch (error) {
    throw cannotListen(path, errorCode(error), error);
  } finally {
    process.umask(before);
  }
  return server;
}

function cannotListen(path: string, why: string, cause?: unknown): LicError {
  const message = `The agent can't listen on ${path} (${why}). Choose another path with --socket or LIC_AGENT.`;
  return new LicError('AGENT_SOCKET', message, { cause });
}

function serve(agent: Agent, socket: Socket): void {
  const job = agent.connect({
    send(answer) {
      if (socket.writableLength > unreadMax) socket.destroy();
      else if (socket.writable) socket.write(`${JSON.stringify(answer)}\n`);
    },
    end: () => socket.end(),
  });
  readLines(socket, (line) => void job.receive(line));
  socket.on('end', () => job.closed());
  socket.on('close', () => job.closed());
  // Followed by `close`.
  socket.on('error', () => {});
}

/** Any user who can write to the directory could replace the socket. */
async function makeSafeDirectory(directory: string): Promise<void> {
  await makeDirectory(directory);
  const { uid, mode } = await stat(directory);
  const isOurs = uid === 0 || uid === process.getuid?.();
  const isOpen = (mode & 0o002) !== 0 && (mode & 0o1000) === 0;
  if (isOurs && !isOpen) return;
  throw new LicError(
    'AGENT_SOCKET',
    `The directory ${directory} ${isOurs ? 'is world-writable' : 'belongs to another user'}, so it is not safe for the agent's socket. Choose another path with --socket or LIC_AGENT.`,
  );
}

/** Removes the socket of an agent that was killed. */
async function removeStale(path: string): Promise<void> {
  const found = await lstat(path).catch(() => undefined);
  if (found === undefined) return;
  if (!found.isSocket())
    throw new LicError(
      'AGENT_SOCKET',
      `${path} exists and is not a socket. Choose another path with --socket or LIC_AGENT.`,
    );
  await rm(path, { force: true });
}

function answers(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path, () => {
      socket.destroy();
      resolve(true);
    });
    socket.on('error', () => resolve(false));
  });
}
