/**
 * Reads the public types and their doc comments with the TypeScript compiler's API, for the tables of the reference
 * pages (pages.ts).
 */

import { fileURLToPath } from 'node:url';
import {
  isMethodSignatureDeclaration,
  isPropertyAssignment,
  isPropertyDeclaration,
  isPropertySignatureDeclaration,
} from 'typescript/ast/is';
import { API, type Symbol as Declared, type Project, SymbolFlags, type Type } from 'typescript/sync';
import { code, type DocumentedField } from './field.ts';

export const pathOf = (file: string): string => fileURLToPath(new URL(`../../${file}`, import.meta.url));

/** Types are looked up in these files, in this order. The others declare parts of what index.ts exports. */
const FILES = [
  'index.ts',
  'systems/define/system.ts',
  'systems/define/hosted/node.ts',
  'world/host.ts',
  'trial/spec/schema.ts',
];

export class Declarations {
  readonly #api = new API({ cwd: pathOf('.') });
  readonly project = this.#api.createSnapshot({ openProjects: [pathOf('tsconfig.json')] }).getProjects()[0] as Project;
  readonly #checker = this.project.checker;

  /** The names that index.ts exports. */
  exports(): string[] {
    return this.#exportsOf('index.ts').map(({ name }) => name);
  }

  /** The fields of a type, or of a field of it: "System", "System.admin". Empty if it is no object type. */
  fieldsOf(path: string): DocumentedField[] {
    const [name, ...steps] = path.split('.');
    const exported = FILES.flatMap((file) => this.#exportsOf(file)).find((symbol) => symbol.name === name);
    if (exported === undefined) throw new Error(`there is no type ${name}`);
    const symbol = exported.flags & SymbolFlags.Alias ? this.#checker.getAliasedSymbol(exported) : exported;
    const type = steps.reduce(
      (outer, step) => this.#typeOfField(outer, step),
      this.#checker.getDeclaredTypeOfSymbol(symbol),
    );
    if (type.isUnionType()) return [];
    // What a class inherits from Error needs no description.
    const properties = this.#checker
      .getPropertiesOfType(type)
      .filter(({ declarations: [first] }) => !/\/lib\.[\w.]+\.d\.ts$/.test(first?.path ?? ''));
    return properties.map((property) => this.#describeField(property));
  }

  close(): void {
    this.#api.close();
  }

  #exportsOf(file: string): readonly Declared[] {
    const module = this.#checker.getSymbolAtLocation(this.project.program.getSourceFile(pathOf(file))!);
    return this.#checker.getExportsOfModule(module!);
  }

  /** The type of a field, or of its elements if it is a list. */
  #typeOfField(outer: Type, name: string): Type {
    const property = this.#checker.getPropertyOfType(outer, name);
    if (property === undefined) throw new Error(`there is no field ${name}`);
    const type = this.#checker.getNonNullableType(this.#checker.getTypeOfSymbol(property)!)!;
    return type.isTypeReference() && this.#checker.isArrayType(type) ? this.#checker.getTypeArguments(type)[0]! : type;
  }

  #describeField(property: Declared): DocumentedField {
    const field = {
      name: property.name,
      meaning: this.#checker.getDocumentationCommentOfSymbol(property).replace(/\s+/g, ' ').trim(),
      isRequired: !(property.flags & SymbolFlags.Optional),
    };
    const node = property.declarations[0]?.resolve(this.project);
    if (node !== undefined && isMethodSignatureDeclaration(node)) {
      const parameters = node.parameters.map(
        ({ name, questionToken }) => `${name.getText()}${questionToken ? '?' : ''}`,
      );
      const result = node.type?.getText() ?? 'void';
      return {
        ...field,
        parameters,
        type: /^(void|unknown)$/.test(result) ? 'function' : `returns ${formatType(result)}`,
      };
    }
    // The field of a schema has only an inferred type.
    if (node !== undefined && isPropertyAssignment(node))
      return { ...field, type: formatType(this.#checker.typeToString(this.#checker.getTypeOfSymbol(property)!)) };
    const isTyped = node !== undefined && (isPropertySignatureDeclaration(node) || isPropertyDeclaration(node));
    return { ...field, type: isTyped && node.type ? formatType(node.type.getText()) : '' };
  }
}

/** Replacements that take out of a type what only the compiler needs, in the order in which they apply. */
const SIMPLIFICATIONS: readonly (readonly [RegExp, string])[] = [
  [/\s+/g, ' '],
  [/readonly |<(O|State)>| \| undefined(?= \}|$)(?<=null \| undefined)/g, ''],
  [/\{ \w+\(.*\}\['\w+'\]/, 'function'],
  [/^\{ \[\w+: string\]: \(.*=>.*\}$/, '{ [name]: function }'],
  [/^(\{ (?!\[).{40,}\}|O|OptionValues)( \| null)?$/, 'object$2'],
  [/\[(\w+): string\]/g, '[$1]'],
  [/^(.+) \| Promise<\1>$/, '$1'],
  [/\[string, \.\.\.string\[\]\]/, 'string[]'],
  [/^NodeHost\['disk'\]$/, 'Disk'],
  [/^Exclude<TrialOutcome.*|^LevelName$/, 'string'],
  [/GivenClient/, 'Client'],
  [/AnySystem/, 'System'],
  [/"/g, "'"],
];

const formatType = (type: string): string =>
  code(SIMPLIFICATIONS.reduce((text, [from, to]) => text.replace(from, to), type));
