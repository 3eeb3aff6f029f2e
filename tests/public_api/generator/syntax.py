"""Writes rustdoc's types, bounds and generics as Rust that compiles in another crate."""

import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace

from rustdoc import Json, tagged

INFERRED = "_"


def has_inferred(code: str) -> bool:
    """Returns whether the code has an inferred type, which Rust allows only inside a function's body."""
    return bool(re.search(r"(?<![\w'])_(?![\w:])", code))


def angled(arguments: Iterable[str], opening: str = "<") -> str:
    text = ", ".join(arguments)
    return f"{opening}{text}>" if text else ""


@dataclass(frozen=True)
class Syntax:
    """The context in which types are written."""

    # Maps an id to a path, or to `INFERRED` if other crates cannot name the item.
    name: Callable[[int], str]
    self_type: str = "Self"
    elided_lifetime: str = "'_"

    def lifetime(self, name: str | None) -> str:
        return name if name and name != "'_" else self.elided_lifetime

    def type(self, value: Json) -> str:
        kind, it = tagged(value)
        match kind:
            case "primitive" | "generic":
                return {"Self": self.self_type, "never": "!"}.get(it, str(it))
            case "resolved_path":
                return self.path(it)
            case "tuple":
                return f"({self.types(it)}{',' if len(it) == 1 else ''})"
            case "slice":
                return f"[{self.type(it)}]"
            case "array":
                return f"[{self.type(it['type'])}; {it['len']}]"
            case "borrowed_ref":
                lifetime = f"{self.lifetime(it['lifetime'])} ".replace("'_ ", "")
                return f"&{lifetime}{'mut ' if it['is_mutable'] else ''}{self.type(it['type'])}"
            case "impl_trait":
                return f"(impl {self.bounds(it)})"
            case "dyn_trait":
                lifetimes = [self.lifetime(it["lifetime"])] if it["lifetime"] else []
                return f"(dyn {' + '.join([*map(self.trait, it['traits']), *lifetimes])})"
            case "function_pointer":
                inputs = [argument for _, argument in it["sig"]["inputs"]]
                return f"{self.binder(it)}fn{self.callable(inputs, it['sig']['output'])}"
            case "qualified_path":
                owner = self.type(it["self_type"])
                # The trait's path is empty where the source has the short form, `T::Name`.
                if it["trait"]["path"]:
                    owner = f"<{owner} as {self.path(it['trait'])}>"
                return f"{owner}::{it['name']}"
        raise SystemExit(f"syntax.py cannot write this type yet: {value}")

    def types(self, values: Json) -> str:
        return ", ".join(map(self.type, values))

    def returns(self, output: Json) -> str:
        return f" -> {self.type(output)}" if output else ""

    def callable(self, inputs: Json, output: Json) -> str:
        """Writes `(A, B) -> C`, which has its own scope for elided lifetimes."""
        inner = replace(self, elided_lifetime="'_")
        return f"({inner.types(inputs)}){inner.returns(output)}"

    def path(self, path: Json, constraints: Iterable[str] = ()) -> str:
        name = self.name(path["id"])
        if name == INFERRED:
            return name
        if not path["args"]:
            return name + angled(constraints)
        kind, it = tagged(path["args"])
        if kind == "parenthesized":
            return name + self.callable(it["inputs"], it["output"])
        arguments = [self.type(arg["type"]) if "type" in arg else self.lifetime(arg["lifetime"]) for arg in it["args"]]
        return name + angled([*arguments, *map(self.constraint, it["constraints"]), *constraints])

    def constraint(self, constraint: Json) -> str:
        kind, it = tagged(constraint["binding"])
        binding = f" = {self.type(it['type'])}" if kind == "equality" else f": {self.bounds(it)}"
        return f"{constraint['name']}{binding}"

    def binder(self, owner: Json) -> str:
        return angled((parameter["name"] for parameter in owner["generic_params"]), "for<")

    def trait(self, bound: Json) -> str:
        return self.binder(bound) + ("?" if bound.get("modifier") == "maybe" else "") + self.path(bound["trait"])

    def bound(self, bound: Json) -> str:
        kind, it = tagged(bound)
        if kind == "use":
            captured = (arg.get("param") or self.lifetime(arg["lifetime"]) for arg in it)
            return f"use<{', '.join(captured)}>"
        return self.trait(it) if kind == "trait_bound" else self.lifetime(it)

    def bounds(self, bounds: Json) -> str:
        return " + ".join(map(self.bound, bounds))

    def declare(self, *scopes: Json) -> str:
        """Writes the generic parameters of nested scopes as one list."""
        declared = []
        for parameter in (parameter for scope in scopes for parameter in scope["params"]):
            kind, it = tagged(parameter["kind"])
            if not it.get("is_synthetic"):
                bounds = " + ".join(it["outlives"]) if kind == "lifetime" else self.bounds(it["bounds"])
                declared.append(parameter["name"] + (f": {bounds}" if bounds else ""))
        return angled(sorted(declared, key=lambda text: not text.startswith("'")))

    def where(self, *scopes: Json) -> str:
        predicates = [predicate["bound_predicate"] for scope in scopes for predicate in scope["where_predicates"]]
        clauses = [f"{self.binder(it)}{self.type(it['type'])}: {self.bounds(it['bounds'])}" for it in predicates]
        return f" where {', '.join(clauses)}" if clauses else ""
