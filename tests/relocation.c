/* relocation.c - prints where common/product/installation.c finds the parts; for relocation.sh */
#include <stdio.h>

#include "common/product/installation.h"

int main(void)
{
    printf("%s\n%s\n%s\n%s\n", installed_plugins().path, installed_helpers().path, installed_images().path,
           installed_templates().path);
    return 0;
}
