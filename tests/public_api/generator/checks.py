"""Writes Rust statements that compile only while an item keeps its signature, shape and traits."""

from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace

from rustdoc import Item, Json, Workspace, tagged
from syntax import INFERRED, Syntax, angled, has_inferred

NO_GENERICS: Json = {"params": [], "where_predicates": []}
STATIC = "'static"
# The expression that reaches into each container.
CONTENT = {"Box": "", "Option": ".as_ref().unwrap()", "Vec": "[0]"}
# Stable Rust cannot rely on these.
IGNORED_TRAITS = {"Drop", "Freeze", "StructuralPartialEq", "TrivialClone", "UnsafeUnpin"}


def type_parameters(generics: Json) -> list[str]:
    """Returns the parameters that a caller can give explicitly, which excludes `impl Trait` arguments."""
    return [it["name"] for it in generics["params"] if "type" in it["kind"] and not it["kind"]["type"]["is_synthetic"]]


def with_lifetime(generics: Json, name: str) -> Json:
    return generics | {"params": [{"name": name, "kind": {"lifetime": {"outlives": []}}}, *generics["params"]]}


def qualifiers(function: Json) -> str:
    return "".join(f"{word} " for word in ("const", "async") if function["header"][f"is_{word}"])


@dataclass(frozen=True)
class Checks:
    """The checks of one item. They use the macros of `main.rs`."""

    workspace: Workspace
    item: Item
    path: str
    name: Callable[[int], str]

    @property
    def syntax(self) -> Syntax:
        return Syntax(self.name)

    def members(self, numbers: Json) -> list[Item]:
        return self.workspace.children(self.item, numbers)

    def statements(self) -> Iterator[str]:
        it = self.item.inner
        match self.item.kind:
            case "function":
                yield self.function(self.path, it, self.syntax, NO_GENERICS)
            case "constant" | "static":
                yield self.constant(self.path, it, self.syntax, NO_GENERICS)
            case "type_alias":
                yield self.generic(f"has_type!(*any::<&{self.applied()}>(), {self.syntax.type(it['type'])});")
            case "struct" | "enum":
                yield f"use {self.path} as It;"
                yield from map(self.generic, self.struct() if self.item.kind == "struct" else self.enum())
                yield from self.implementations(it["impls"])
            case "trait":
                yield from self.trait()
                yield from self.implementations(it["implementations"])

    def arguments(self) -> str:
        return angled((parameter["name"] for parameter in self.item.inner["generics"]["params"]), "::<")

    def applied(self) -> str:
        return self.path + self.arguments()

    def generic(self, statement: str) -> str:
        """Declares the item's generic parameters around the statement."""
        generics = self.item.inner["generics"]
        if not generics["params"]:
            return statement
        header = f"{self.syntax.declare(generics)}(_: &{self.applied()}){self.syntax.where(generics)}"
        return f"{{ fn pin{header} {{ {statement} }} }}"

    def constant(self, path: str, constant: Json, syntax: Syntax, outer: Json) -> str:
        check = f"has_type!({path}, {replace(syntax, elided_lifetime=STATIC).type(constant['type'])});"
        return f"{{ fn pin{syntax.declare(outer)}(){syntax.where(outer)} {{ {check} }} }}" if outer["params"] else check

    def function(self, path: str, function: Json, syntax: Syntax, outer: Json) -> str:
        """Checks exact types with a function pointer, and bounds, `const`, `async` and `impl Trait` with a call."""
        generics = function["generics"]
        inputs = function["sig"]["inputs"]
        types = [syntax.type(argument) for _, argument in inputs]
        output = syntax.returns(function["sig"]["output"])
        is_generic = outer["params"] or generics["params"]
        # Outside its `impl` block, a method must say that its result borrows from `self`.
        if inputs and inputs[0][0] == "self" and "borrowed_ref" in inputs[0][1]:
            borrowed = replace(syntax, elided_lifetime=inputs[0][1]["borrowed_ref"]["lifetime"] or "'this")
            output = borrowed.returns(function["sig"]["output"])
            if "'this" in output:
                types[0] = borrowed.type(inputs[0][1])
                generics = with_lifetime(generics, "'this")

        path += angled(type_parameters(generics), "::<")
        pointer = f"fn({', '.join(types)}){output} = {path};"
        is_opaque = "(impl " in pointer or function["header"]["is_async"]
        if not (is_opaque or is_generic or qualifiers(function)):
            return f"let _: for<'this> {pointer}" if "'this" in output else f"let _: {pointer}"

        names = [f"a{index}" for index in range(len(types))]
        parameters = ", ".join(f"{name}: {text}" for name, text in zip(names, types, strict=True))
        header = f"{syntax.declare(outer, generics)}({parameters})"
        where = syntax.where(outer, generics)
        call = f"{path}({', '.join(names)})"
        if not function["header"]["is_async"]:
            body = call if is_opaque else f"let _: {pointer} {call}"
            return f"{{ {qualifiers(function)}fn pin{header}{output}{where} {{ {body} }} }}"
        # `tokio::spawn` needs a future that is `Send`, given arguments that are.
        bounds = (f"{where}," if where else " where") + "".join(f" {name}: Send," for name in type_parameters(generics))
        send = f"fn send{header.replace('(impl ', '(impl Send + ')} -> impl Send{bounds} {{ {call} }}"
        return f"{{ async fn pin{header}{output}{where} {{ {call}.await }} {send} }}"

    def shape(self, item: Item, path: str) -> tuple[list[Item], str]:
        """Returns the public fields of a struct or variant, and a pattern without `..` if users can write one."""
        kind, it = tagged(item.inner["kind"])
        fields = []
        pattern = path
        is_open = "non_exhaustive" in item.attributes
        if kind == "tuple":
            fields = self.members(it)
            pattern += f"({', '.join('_' for _ in it)})"
            is_open |= None in it
        elif it:
            fields = self.members(it["fields"])
            pattern += f" {{ {', '.join(f'{field.name}: _' for field in fields)} }}"
            is_open |= it["has_stripped_fields"]
        return fields, f"{path} {{ .. }}" if is_open else pattern

    def field_types(self, path: str, fields: list[Item]) -> Iterator[str]:
        if fields:
            typed = ", ".join(f"{field.name}: {self.syntax.type(field.inner)}" for field in fields)
            yield f"fields!({path} {{ {typed} }});"
        for field in fields:
            if nested := " ".join(self.unnamed_fields("it", field.inner)):
                yield f"if let {path} {{ {field.name}: it, .. }} = any() {{ {nested} }}"

    def unnamed_fields(self, place: str, value: Json) -> Iterator[str]:
        """Checks the fields of a struct that has no public path, which users can still reach from `place`."""
        if not (path := value.get("resolved_path")):
            return
        name = self.name(path["id"])
        if name in CONTENT:
            yield from self.unnamed_fields(place + CONTENT[name], path["args"]["angle_bracketed"]["args"][0]["type"])
        elif name == INFERRED and (item := self.workspace.resolve(self.item.crate, path["id"])):
            for field in self.shape(item, name)[0] if item.kind == "struct" else []:
                yield f"has_type!({place}.{field.name}, {self.syntax.type(field.inner)});"
                yield from self.unnamed_fields(f"{place}.{field.name}", field.inner)

    def struct(self) -> Iterator[str]:
        path = f"It{self.arguments()}"
        fields, pattern = self.shape(self.item, path)
        yield from self.field_types(path, fields)
        if not pattern.endswith("{ .. }"):
            yield f'all_fields!("{self.path}", {pattern}, {path} {{ ..any() }});'

    def enum(self) -> Iterator[str]:
        patterns = []
        for variant in self.members(self.item.inner["variants"]):
            path = f"It::{variant.name}{self.arguments()}"
            fields, pattern = self.shape(variant, path)
            yield from self.field_types(path, fields)
            patterns.append(pattern)
        if "non_exhaustive" in self.item.attributes:
            patterns.append("_")
        yield f'all_variants!("{self.path}", {", ".join(patterns)});'

    def implementations(self, numbers: Json) -> Iterator[str]:
        """Checks inherent methods and constants, and the implemented traits with their associated types."""
        traits = defaultdict(list)
        for block in (member.inner for member in self.members(numbers)):
            if block["blanket_impl"] or block["is_negative"]:
                continue
            generics = block["generics"]
            if block["is_synthetic"]:  # rustdoc omits the type's own bounds from an auto trait's `impl`.
                generics = generics | {"params": self.item.inner["generics"]["params"]}
            explicit = replace(self.syntax, elided_lifetime="'block")
            owner = explicit.type(block["for"])
            if "'block" in owner + (explicit.path(block["trait"]) if block["trait"] else ""):
                generics = with_lifetime(generics, "'block")
            syntax = replace(self.syntax, self_type=owner)
            if not block["trait"]:
                for member in self.members(block["items"]):
                    check = self.function if member.kind == "function" else self.constant
                    yield check(f"<{owner}>::{member.name}", member.inner, syntax, generics)
            elif block["trait"]["path"] not in IGNORED_TRAITS:
                associated = [member for member in self.members(block["items"]) if member.kind == "assoc_type"]
                constraints = (f"{it.name} = {syntax.type(it.inner['type'])}" for it in associated)
                bound = replace(explicit, self_type=owner).path(block["trait"], constraints)
                if not has_inferred(f"{owner} {bound}"):
                    traits[f"{syntax.declare(generics)}(it: Box<{owner}>)", syntax.where(generics)].append(bound)
        for (header, where), bounds in sorted(traits.items()):
            yield f"{{ fn pin{header} -> Box<impl ?Sized + {' + '.join(sorted(bounds))}>{where} {{ it }} }}"

    def trait(self) -> Iterator[str]:
        """Uses the trait as a bound, and implements it with only its required methods and with all of them."""
        it = self.item.inner
        members = self.members(it["items"])
        types = [member for member in members if member.kind == "assoc_type"]
        methods = [member for member in members if member.kind == "function"]
        bounds = {member.name: self.syntax.bounds(member.inner["bounds"]) for member in types}
        supertraits = self.syntax.bounds(it["bounds"])
        for subject, implied in [("T", supertraits), *((f"T::{name}", text) for name, text in bounds.items())]:
            if implied:
                yield f"{{ fn pin<T: {self.path}>(it: {subject}) -> impl {implied} {{ it }} }}"
        if it["is_dyn_compatible"]:
            constraints = angled(f"{name} = {name}" for name in bounds)
            yield f"{{ fn pin{angled(bounds)}(_: &dyn {self.path}{constraints}) {{}} }}"

        required = [f"type {name} = {name};" for name in bounds]
        for member in members:
            if member.kind == "assoc_const" and member.inner["value"] is None:
                # The implementation is generic and never used, so its constants are not evaluated.
                required.append(f"const {member.name}: {self.syntax.type(member.inner['type'])} = panic!();")
        required += [self.method(method) for method in methods if not method.inner["has_body"]]
        provided = [self.method(method) for method in methods if method.inner["has_body"]]
        if has_inferred(" ".join(required)):
            return  # The trait is sealed.
        parameters = ", ".join(["Own", *bounds])
        where = ", ".join(f"{name}: {text}" for name, text in {"Self": supertraits, **bounds}.items())
        for body in [required, required + provided] if provided else [required]:
            yield f"{{ struct It<{parameters}>({parameters});"
            yield f"  impl<{parameters}> {self.path} for It<{parameters}> where {where} {{ {' '.join(body)} }} }}"

    def method(self, method: Item) -> str:
        it = method.inner
        inputs = ", ".join(f"{name}: {self.syntax.type(argument)}" for name, argument in it["sig"]["inputs"])
        signature = f"{self.syntax.declare(it['generics'])}({inputs}){self.syntax.returns(it['sig']['output'])}"
        return f"{qualifiers(it)}fn {method.name}{signature}{self.syntax.where(it['generics'])} {{ any() }}"
