/* address.h - blocks of IP addresses in CIDR notation ("10.0.0.0/16", "fd00::/8") */
#ifndef CORE_VALIDATOR_ADDRESS_H
#define CORE_VALIDATOR_ADDRESS_H

struct address_block {
    int family;    /* AF_INET or AF_INET6 */
    unsigned bits; /* the length of the prefix */
    unsigned char bytes[16];
};

enum address_fault {
    ADDRESS_OK,
    ADDRESS_NONE,       /* the text is not an address */
    ADDRESS_NO_PREFIX,  /* an address without "/bits" */
    ADDRESS_BAD_PREFIX, /* the prefix has more bits than an address of this family, or is not a number */
    ADDRESS_HOST_BITS,  /* bits after the prefix are set; *block is then the CIDR that contains the address */
};

enum address_fault address_parse(const char *text, struct address_block *block);
/* True when all of `inner` lies in `outer`. */
bool address_contains(const struct address_block *outer, const struct address_block *inner);
bool address_overlaps(const struct address_block *a, const struct address_block *b);

#define ADDRESS_TEXT_BYTES 64
void address_text(const struct address_block *block, char text[ADDRESS_TEXT_BYTES]);

#endif
