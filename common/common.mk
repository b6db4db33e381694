# What lies below all other parts.
include common/base/base.mk
include common/product/product.mk
include common/service/service.mk
