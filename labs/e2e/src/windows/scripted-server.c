// Stands in for lic.exe in the tests of the service host. It executes the lines of its "configuration", including those
// that are appended later, and exits when its input closes.
#define WIN32_LEAN_AND_MEAN
#include <windows.h>

#include <fcntl.h>
#include <io.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { LINE_BYTES = 1024, POLL_MS = 10 };

/** Prints numbered lines to standard error, 1,024 for each mebibyte. */
static void flood(long mebibytes) {
  static char block[64][LINE_BYTES];
  memset(block, '.', sizeof block);
  for (long number = 0; number < mebibytes * 1024; number++) {
    char *line = block[number % 64];
    line[snprintf(line, LINE_BYTES, "%ld", number)] = '.';
    line[LINE_BYTES - 1] = '\n';
    if (number % 64 == 63) _write(2, block, sizeof block);
  }
}

static void execute(const char *line) {
  if (strncmp(line, "print ", 6) == 0) fputs(line + 6, stdout);
  if (strncmp(line, "flood ", 6) == 0) flood(strtol(line + 6, NULL, 10));
  if (strncmp(line, "exit ", 5) == 0) ExitProcess(strtol(line + 5, NULL, 10));
  if (strcmp(line, "hang\n") == 0) Sleep(INFINITE);
}

int wmain(int count, wchar_t **args) {
  _setmode(1, _O_BINARY);
  _setmode(2, _O_BINARY);
  setvbuf(stdout, NULL, _IONBF, 0);
  FILE *script = count > 3 ? _wfopen(args[3], L"rb") : NULL;
  if (script == NULL) return 1;
  char line[LINE_BYTES];
  WideCharToMultiByte(CP_UTF8, 0, GetCommandLineW(), -1, line, sizeof line, NULL, NULL);
  printf("started at %llu: LIC_SERVICE_HOST=%s %s\n", GetTickCount64(), getenv("LIC_SERVICE_HOST"), line);
  while (PeekNamedPipe(GetStdHandle(STD_INPUT_HANDLE), NULL, 0, NULL, NULL, NULL)) {
    while (fgets(line, sizeof line, script) != NULL) execute(line);
    // Unlike `clearerr`, this makes Wine read on after the end of the file.
    fseek(script, ftell(script), SEEK_SET);
    Sleep(POLL_MS);
  }
  puts("input closed");
  return 0;
}
