// One run of `lic serve`: its process, and the threads that read its output.
#include <string.h>

#include "host.h"

enum { PIPE_BYTES = 65536, LAST_OUTPUT_MS = 5000 };

static HANDLE ready_event;

/** Copies a JSON string, from after its opening quote, into `reason` as one line. */
static void take_reason(const char *json) {
  size_t length = 0;
  for (; *json != 0 && *json != '"' && length < sizeof reason - 1; json++) {
    // Other escapes stand for control characters, and are kept.
    bool is_escape = json[0] == '\\' && json[1] != 0 && strchr("\"\\n", json[1]);
    if (is_escape) json++;
    reason[length++] = (char)(is_escape && *json == 'n' ? ' ' : *json);
  }
  reason[length] = 0;
}

/** Quotes are escaped within JSON strings, so no message can contain these patterns. */
static void inspect(const char *lines) {
  static const char key[] = "\"message\":\"";
  const char *failure = strstr(lines, "{\"ok\":false");
  const char *message = failure == NULL ? NULL : strstr(failure, key);
  if (message != NULL) take_reason(message + strlen(key));
  if (strstr(lines, "{\"ready\":true")) SetEvent(ready_event);
}

/** Passes on whole lines, so that neither the other pipe nor a rotation splits one that fits in the buffer. */
static DWORD copy_to_log(HANDLE pipe, bool is_inspected) {
  char buffer[PIPE_BYTES + 1];
  DWORD filled = 0;
  for (DWORD bytes; ReadFile(pipe, buffer + filled, PIPE_BYTES - filled, &bytes, NULL);) {
    filled += bytes;
    buffer[filled] = 0;
    DWORD whole = filled;
    while (whole > 0 && buffer[whole - 1] != '\n') whole--;
    if (whole == 0 && filled < PIPE_BYTES) continue;
    if (whole == 0) whole = filled;
    if (is_inspected) inspect(buffer);
    write_log(buffer, whole);
    filled -= whole;
    memmove(buffer, buffer + whole, filled);
  }
  buffer[filled] = '\n';
  if (filled > 0) write_log(buffer, filled + 1);
  return error_unless(CloseHandle(pipe));
}

static DWORD WINAPI read_output(void *pipe) { return copy_to_log(pipe, true); }
static DWORD WINAPI read_errors(void *pipe) { return copy_to_log(pipe, false); }

/** The server inherits only its own end of each pipe. With ours, it would never see its input close. */
static bool share(HANDLE end) { return SetHandleInformation(end, HANDLE_FLAG_INHERIT, HANDLE_FLAG_INHERIT); }

static bool start_reader(LPTHREAD_START_ROUTINE read, HANDLE *thread, HANDLE *servers_end) {
  HANDLE pipe;
  if (!CreatePipe(&pipe, servers_end, NULL, PIPE_BYTES)) return false;
  *thread = CreateThread(NULL, 0, read, pipe, 0, NULL);
  if (*thread == NULL) CloseHandle(pipe);
  return *thread != NULL && share(*servers_end);
}

DWORD start_server(struct server *server, const wchar_t *config, HANDLE ready) {
  wchar_t program[TEXT_MAX];
  wchar_t command[TEXT_MAX];
  FORMAT(program, L"%.*ls\\lic.exe", directory_chars(host_path), host_path);
  FORMAT(command, L"\"%ls\" serve -c \"%ls\" --json --exit-with-parent", program, config);
  ready_event = ready;
  // Windows closes the job when the host dies, which kills even a server that hangs.
  JOBOBJECT_EXTENDED_LIMIT_INFORMATION limits = {.BasicLimitInformation.LimitFlags =
                                                     JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE};
  STARTUPINFOW startup = {.cb = sizeof startup, .dwFlags = STARTF_USESTDHANDLES};
  PROCESS_INFORMATION child = {0};
  server->job = CreateJobObjectW(NULL, NULL);
  DWORD error =
      error_unless(server->job != NULL &&
                   SetInformationJobObject(server->job, JobObjectExtendedLimitInformation, &limits, sizeof limits) &&
                   CreatePipe(&startup.hStdInput, &server->input, NULL, 0) && share(startup.hStdInput) &&
                   start_reader(read_output, &server->readers[0], &startup.hStdOutput) &&
                   start_reader(read_errors, &server->readers[1], &startup.hStdError) &&
                   CreateProcessW(program, command, NULL, NULL, TRUE, CREATE_NO_WINDOW | CREATE_SUSPENDED, NULL, NULL,
                                  &startup, &child) &&
                   AssignProcessToJobObject(server->job, child.hProcess) && ResumeThread(child.hThread) != (DWORD)-1);
  server->process = child.hProcess;
  HANDLE unused[] = {startup.hStdInput, startup.hStdOutput, startup.hStdError, child.hThread};
  for (size_t i = 0; i < ARRAYSIZE(unused); i++) CloseHandle(unused[i]);
  return error;
}

void end_server(struct server *server) {
  TerminateProcess(server->process, 1);
  CloseHandle(server->job);
  WaitForMultipleObjects(2, server->readers, TRUE, LAST_OUTPUT_MS);
  HANDLE handles[] = {server->process, server->readers[0], server->readers[1]};
  for (size_t i = 0; i < ARRAYSIZE(handles); i++) CloseHandle(handles[i]);
}
