import { readdir, readFile, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { getHeapStatistics } from 'node:v8';
import { type Family, single } from '@lic/metrics';
import { runtime } from '@lic/runtime';

/** `lic serve` loads this module as it starts. */
const startSeconds = Math.floor(runtime.now() / 1000);

/**
 * Reads the values that need system calls, without blocking. A value that this system does not provide is undefined.
 */
export async function readMachine(dataDirectory: string, droppedLogLines: number) {
  const unknown = () => undefined;
  // One call at a time, so that the log's writes always find a free thread.
  return {
    disk: await statfs(dataDirectory).catch(unknown),
    logBytes: await directoryBytes(join(dataDirectory, 'log')).catch(unknown),
    openFiles: await openFiles().catch(unknown),
    openFilesMax: await openFilesMax().catch(unknown),
    droppedLogLines,
    cpu: process.cpuUsage(),
    heap: getHeapStatistics(),
  };
}

/**
 * Disk and process metrics. The process metrics have the names of prom-client's default metrics. prom-client's own
 * collectors are not used, since they list all sockets synchronously and wake an idle server a hundred times a second.
 */
export const machineFamilies: readonly Family<Awaited<ReturnType<typeof readMachine>>>[] = [
  single(
    'lic_log_bytes',
    'Size of the Raft log and its snapshots. Not reported if the log is stored externally, such as in etcd.',
    ({ logBytes }) => logBytes,
  ),
  single(
    'lic_disk_free_bytes',
    'Free space on the disk that holds the data directory.',
    ({ disk }) => disk && disk.bavail * disk.bsize,
  ),
  single(
    'lic_disk_size_bytes',
    'Size of the disk that holds the data directory.',
    ({ disk }) => disk && disk.blocks * disk.bsize,
  ),
  single(
    'lic_dropped_log_lines_total',
    'Log lines that could not be written to standard error.',
    (machine) => machine.droppedLogLines,
  ),
  single('process_cpu_seconds_total', 'CPU time, user and system.', ({ cpu }) => (cpu.user + cpu.system) / 1e6),
  single('process_resident_memory_bytes', 'Resident memory.', () => process.memoryUsage.rss()),
  single('process_start_time_seconds', 'Process start time, in Unix time.', () => startSeconds),
  single('process_open_fds', 'Open file descriptors, on Linux.', (machine) => machine.openFiles),
  single('process_max_fds', 'Maximum number of open file descriptors, on Linux.', (machine) => machine.openFilesMax),
  single('nodejs_heap_size_used_bytes', 'Used JavaScript heap.', ({ heap }) => heap.used_heap_size),
  single('nodejs_heap_size_limit_bytes', 'Maximum size of the JavaScript heap.', ({ heap }) => heap.heap_size_limit),
];

async function directoryBytes(directory: string): Promise<number> {
  let bytes = 0;
  // A file may be deleted after it was listed.
  for (const name of await readdir(directory))
    bytes += (await stat(join(directory, name)).catch(() => undefined))?.size ?? 0;
  return bytes;
}

async function openFiles(): Promise<number> {
  return (await readdir('/proc/self/fd')).length;
}

async function openFilesMax(): Promise<number> {
  return Number(/^Max open files\s+(\d+)/m.exec(await readFile('/proc/self/limits', 'utf8'))?.[1] ?? Infinity);
}
