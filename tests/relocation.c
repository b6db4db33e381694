/* relocation.c - prints where common/installation.c finds the parts; for relocation.sh */
#include <stdio.h>

#include "common/installation.h"

int main(void)
{
    printf("%s\n%s\n%s\n%s\n", installed_plugins().path, installed_helpers().path, installed_images().path,
           installed_templates().path);
    return 0;
}
