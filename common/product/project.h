/* project.h - the configuration file in an application's directory, and the name that the directory suggests */
#ifndef COMMON_PRODUCT_PROJECT_H
#define COMMON_PRODUCT_PROJECT_H

#define PROJECT_FILE "memories.yaml"

/* Short enough for the name of an environment to follow. */
#define PROJECT_NAME_BYTES_MAX 40

struct project_name {
    char text[PROJECT_NAME_BYTES_MAX + 1];
};

/* "my-shop" for the absolute path "/srv/2 My_Shop"; "app" if the directory's name has no usable letter. */
struct project_name project_default_name(const char *directory);

#endif
