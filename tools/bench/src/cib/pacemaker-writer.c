/*
 * Writers on Pacemaker's configuration: pacemaker-writer NODE COUNT SECONDS
 * Each is a process that keeps its connection and waits for every answer. A line for each: changes, refused ones.
 */
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include <crm/cib.h>
#include <crm/common/xml.h>

static double seconds_now(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec + now.tv_nsec / 1e9;
}

static int write_changes(int writer, double seconds)
{
    cib_t *cib = cib_new();
    int changes = 0, refused = 0;
    double end;

    if (cib->cmds->signon(cib, "bench", cib_command) != 0) {
        fprintf(stderr, "the configuration cannot be reached\n");
        return 1;
    }
    for (end = seconds_now() + seconds; seconds_now() < end;) {
        char text[512];
        xmlNode *change;
        int code;

        snprintf(text, sizeof(text),
                 "<crm_config><cluster_property_set id=\"bench\">"
                 "<nvpair id=\"bench-%d\" name=\"bench%d\" value=\"%d\"/>"
                 "</cluster_property_set></crm_config>",
                 writer, writer, changes + refused);
        change = string2xml(text);
        code = cib->cmds->modify(cib, "crm_config", change, cib_sync_call | cib_can_create);
        free_xml(change);
        if (code >= 0) changes++; else refused++;
    }
    cib->cmds->signoff(cib);
    printf("%d %d\n", changes, refused);
    return 0;
}

int main(int argc, char **argv)
{
    int count, failed = 0, code;

    if (argc != 4) {
        fprintf(stderr, "pacemaker-writer NODE COUNT SECONDS\n");
        return 2;
    }
    count = atoi(argv[2]);
    for (int writer = 0; writer < count; writer++)
        if (fork() == 0)
            exit(write_changes(writer, atof(argv[3])));
    while (wait(&code) > 0) failed |= code;
    return failed != 0;
}
