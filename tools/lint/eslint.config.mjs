import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import globals from "globals";
import tseslint from "typescript-eslint";

export default defineConfig(
  js.configs.recommended,
  { files: ["**/*.ts"], extends: [tseslint.configs.recommended] },
  { files: ["console/**", "api/**"], languageOptions: { globals: globals.browser } },
  { ignores: ["console/**", "api/**"], languageOptions: { globals: globals.node } },
);
