/* model.c - stands in for llama-server: answers each request that has its key with the text of its model's file */
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define LINE_BYTES 256

static const char *option(char **arguments, const char *name)
{
    for (; *arguments; arguments++)
        if (!strcmp(*arguments, name))
            return arguments[1];
    exit(2);
}

static void read_line(const char *path, char line[LINE_BYTES])
{
    FILE *file = fopen(path, "r");
    if (!file || !fgets(line, LINE_BYTES, file)) {
        perror(path);
        exit(1);
    }
    line[strcspn(line, "\n")] = '\0';
    fclose(file);
}

static void answer(int client, const char *key, const char *text)
{
    FILE *request = fdopen(client, "r");
    char line[LINE_BYTES];
    int has_key = 0;
    while (fgets(line, sizeof line, request) && *line != '\r')
        has_key |= strstr(line, key) != NULL;
    dprintf(client,
            "HTTP/1.1 %d -\r\nContent-Type: application/json\r\nConnection: close\r\n\r\n"
            "{\"choices\":[{\"message\":{\"content\":\"%s, by %d\"}}]}",
            has_key ? 200 : 401, text, (int)getuid());
    shutdown(client, SHUT_WR);
    while (getc(request) != EOF)
        continue;
    fclose(request);
}

int main(int count, char **arguments)
{
    char key[LINE_BYTES], text[LINE_BYTES];
    struct sockaddr_in address = { .sin_family = AF_INET, .sin_port = htons(atoi(option(arguments, "--port"))) };
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    (void)count;
    signal(SIGTERM, _exit); /* the first process of a container has no default action */
    read_line(option(arguments, "--api-key-file"), key);
    read_line(option(arguments, "--model"), text);
    if (bind(listener, (struct sockaddr *)&address, sizeof address) || listen(listener, 8))
        return 1;
    for (;;)
        answer(accept(listener, NULL, NULL), key, text);
}
