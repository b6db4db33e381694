// Holds values against schemas, and prints the mismatches as a JSON list. The file $JOB has the document with the schemas,
// and the cases: [JSON pointer, value]. An OpenAPI document has to be valid itself.
import { readFileSync } from "node:fs";
import { Validator } from "@seriousme/openapi-schema-validator";
import Ajv2020 from "ajv/dist/2020.js";
import addFormats from "ajv-formats";

const { document, cases } = JSON.parse(readFileSync(process.env.JOB, "utf8"));
const mismatches = [];

if (document.openapi) {
  const { valid, errors } = await new Validator().validate(structuredClone(document));
  if (!valid) mismatches.push({ pointer: "", errors });
}

const ajv = addFormats(new Ajv2020({ strict: false, validateSchema: false }));
ajv.addSchema(document, "document");
for (const [pointer, value] of cases) {
  const validate = ajv.getSchema(`document#${pointer}`);
  if (!validate(value)) mismatches.push({ pointer, value, errors: validate.errors });
}
console.log(JSON.stringify(mismatches));
