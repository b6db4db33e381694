/*
 * problem.h - why a request fails, in the words that its client gets
 *
 * The server's functions return 0, or the HTTP status of a problem that they have filled in.
 */
#ifndef COMMON_SERVICE_SUPPORT_PROBLEM_H
#define COMMON_SERVICE_SUPPORT_PROBLEM_H

struct problem {
    int status;
    const char *code;  /* for programs: "not_found"; a literal */
    char where[160];   /* the parameter or member that is wrong: "memories[3].time"; or empty */
    char message[400]; /* what is wrong, and what to do; valid UTF-8 */
    /* The parameter that would let the request succeed, for a client to ask its user: a literal, or NULL. */
    const char *option;
};

/* Each returns the status. */
int problem_set(struct problem *problem, int status, const char *code, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
/* 400, for the parameter or member `where`, which may be NULL. */
int problem_invalid(struct problem *problem, const char *where, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Puts the place of the enclosing value before `where`: "memories[3]" and "time" give "memories[3].time". */
int problem_within(struct problem *problem, const char *format, ...) __attribute__((format(printf, 2, 3)));
int problem_no_memory(struct problem *problem);
/* A problem that ends the program, so that only its message counts. */
#define FAIL(problem, ...) problem_set(problem, 500, "internal_error", __VA_ARGS__)

#endif
