import js from "@eslint/js";
import globals from "globals";
import tseslint from "typescript-eslint";

export default tseslint.config(
  js.configs.recommended,
  { files: ["**/*.ts"], extends: [tseslint.configs.recommended] },
  { files: ["console/**", "api/**"], languageOptions: { globals: globals.browser } },
  { ignores: ["console/**", "api/**"], languageOptions: { globals: globals.node } },
);
