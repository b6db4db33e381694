CREATE TABLE "Order" (
    "objectId" text PRIMARY KEY, "createdAt" timestamptz, "updatedAt" timestamptz, _rperm text[], _wperm text[],
    item text NOT NULL
);
