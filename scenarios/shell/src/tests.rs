//! Compares the evaluator with bash. Each table holds the output of bash, so the tests also run without it.

use std::collections::BTreeMap;

use super::parse::{CaseArm, IfArm, Node, Simple};
use super::*;

/// Defines `p`, which prints each argument in angle brackets, and turns file name patterns off.
const PRELUDE: &str = r#"p() { for _w in "$@"; do printf "<%s>" "$_w"; done; }; set -f"#;

/// An interpreter whose only programs are `p`, `echo` and `seq`.
#[derive(Default)]
struct Printer {
    state: State,
    functions: BTreeMap<String, Vec<Node>>,
    out: String,
    limits: Vec<String>,
}

impl Printer {
    fn of(script: &str) -> Self {
        let mut printer = Self::default();
        printer.script(script);
        printer
    }

    fn script(&mut self, script: &str) {
        self.run_all(&parse::parse(&lex::tokens(script, 1).unwrap()).unwrap());
    }

    fn program(&mut self, words: &[String]) -> Status {
        let (name, arguments) = words.split_first()?;
        if let Some(body) = self.functions.get(name).cloned() {
            return run::call(self, Some(arguments.to_vec()), |shell| shell.run_all(&body));
        }
        let printed = match (name.as_str(), arguments) {
            ("p", _) => arguments.iter().map(|word| format!("<{word}>")).collect(),
            ("echo", _) => arguments.join(" ") + "\n",
            ("seq", _) => builtin::seq(self, arguments)?,
            ("read", [arguments @ .., _, input]) => {
                builtin::read(self, name, arguments, Some(input));
                String::new()
            }
            _ => return builtin::run(self, name, arguments)?,
        };
        self.out.push_str(&printed);
        Some(true)
    }
}

impl Interpreter for Printer {
    const MAX_ELEMENTS: usize = 100;
    const ENDLESS_ITERATIONS: usize = 10;

    fn state(&mut self) -> &mut State {
        &mut self.state
    }

    fn report(&mut self, limit: Limit<'_>) {
        self.limits.push(limit.to_string());
    }

    fn pipeline(&mut self, commands: &[Simple]) -> Status {
        let command = command::expand(self, &commands[0].words);
        let status = command.evaluated.unwrap_or_else(|| self.program(&command.words));
        command.finish(self, status)
    }

    fn define(&mut self, name: &str, body: &[Node]) {
        self.functions.insert(name.to_owned(), body.to_vec());
    }

    fn substitute(&mut self, command: &str) -> String {
        let outer = std::mem::take(&mut self.out);
        self.script(command);
        std::mem::replace(&mut self.out, outer)
    }

    fn has_budget(&mut self) -> bool {
        true
    }

    fn unknown(&self, what: Unknown<'_>) -> String {
        match what {
            Unknown::Parameter { text, .. } => format!("${{{text}}}"),
            Unknown::Arithmetic(text) => format!("$(({text}))"),
        }
    }

    fn undecided_chain(&mut self, _: &Node, _: &Node, _: bool) -> Status {
        self.out.push('?');
        None
    }

    fn assumes_arm(&mut self, _: &[IfArm], _: &[Node]) -> bool {
        self.out.push('?');
        true
    }

    fn undecided_case(&mut self, _: &str, _: &[CaseArm]) -> Status {
        self.out.push('?');
        None
    }
}

/// Returns the output of a script under bash 4.4 or later, if that is installed.
fn bash(script: &str) -> Option<String> {
    let script = format!("((BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1] >= 404)) || exit 77\n{PRELUDE}\n{script}");
    let mut command = std::process::Command::new("bash");
    command.env_clear().envs(std::env::var_os("PATH").map(|path| ("PATH", path)));
    let output = command.args(["--norc", "-c", &script]).output().ok()?;
    (output.status.code() != Some(77)).then(|| String::from_utf8_lossy(&output.stdout).into_owned())
}

#[track_caller]
#[expect(clippy::print_stderr, reason = "a skipped comparison must be visible")]
fn assert_agrees_with_bash(table: &[(&str, &str)]) {
    let has_bash = bash(":").is_some();
    if !has_bash {
        eprintln!("skipped: comparison with bash, which is not installed in version 4.4 or later");
    }
    let mut differences = Vec::new();
    for (script, expected) in table {
        let printer = Printer::of(script);
        assert_eq!(printer.limits, [""; 0], "{script}");
        for (shell, found) in [("evaluator", Some(printer.out)), ("bash", has_bash.then(|| bash(script)).flatten())] {
            let wrong = found.filter(|found| found != expected);
            differences.extend(wrong.map(|found| format!("{script}\n  expected {expected}\n  {shell}: {found}")));
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
}

#[test]
fn arithmetic_agrees_with_bash() {
    assert_agrees_with_bash(&[
        ("p $(( 10 + (0-7)/2 )) $((-7 / 2)) $((7 / -2)) $((-7 % 3)) $((7 % -3))", "<7><-3><-3><-1><1>"),
        (
            "p $((1 + 2 * 3)) $(((1 + 2) * 3)) $((2 ** 3 ** 2)) $((-2 ** 2)) $((8 - 3 - 2)) $((1 - -1))",
            "<7><9><512><4><3><2>",
        ),
        ("p $((1 << 4 | 3 & 6 ^ 1)) $((~5)) $((!5)) $((-16 >> 2))", "<19><-6><0><-4>"),
        ("p $((3 < 5)) $((3 >= 5)) $((2 == 2 && 0 || 7)) $((0 ? 1 : 2 ? 3 : 4))", "<1><0><1><3>"),
        (
            "p $((010)) $((0x1F)) $((10#08)) $((2#101)) $((9223372036854775807 + 1))",
            "<8><31><8><5><-9223372036854775808>",
        ),
        ("i=5; p $((i++)) $((++i)) $((i -= 2)) $((i *= 2, i + 1)) $((i--)) $i", "<5><7><5><11><10><9>"),
        ("i=1; p $((0 && i++)) $((1 || (i = 9))) $((1 ? 2 : 1 / 0)) $i", "<0><1><2><1>"),
        (r#"a='1 + 2'; e=; p $((a * 3)) $(($a * 3)) $((e + 1)) $(("$a"))"#, "<9><7><1><3>"),
        ("a=(4 5 6); i=1; ((a[i + 1] += 10)); p $((a[0] + a[i])) ${a[2]} $((${#a[@]} - 1))", "<9><16><2>"),
        (
            "((0)) || p zero; (((1 + 1) * (2))) && p four; let x=2 'y = x * 3'; p $y; ! ((y > 9)) && p not",
            "<zero><four><6><not>",
        ),
    ]);
}

#[test]
fn braces_agree_with_bash() {
    assert_agrees_with_bash(&[
        ("p {3..1} {1..3} {-1..1} {2..2}", "<3><2><1><1><2><3><-1><0><1><2>"),
        ("p {1..10..4} {10..1..3} {1..5..-2} {1..2..0}", "<1><5><9><10><7><4><1><1><3><5><1><2>"),
        ("p {08..10} {a..e..2} {C..A} {-01..1}", "<08><09><10><a><c><e><C><B><A><-01><000><001>"),
        ("p k{1,2}-{a,b} {a,b{1..2}}c x{,y} {,}", "<k1-a><k1-b><k2-a><k2-b><ac><b1c><b2c><x><xy>"),
        (
            r#"p {a} {} {1..} {a..3} "{1..2}" \{a,b} {a,"b c"} {{a,b}}"#,
            "<{a}><{}><{1..}><{a..3}><{1..2}><{a,b}><a><b c><{a}><{b}>",
        ),
        ("n=3; p {1..$n} {$n,4}; x={1,2}; p $x", "<{1..3}><3><4><{1,2}>"),
    ]);
}

#[test]
fn parameters_agree_with_bash() {
    assert_agrees_with_bash(&[
        (r#"e=; v=x; p ${e:-d} "${e-d}" ${u-d} ${v:-d} "${e:+a}" ${e+a} ${v:+a} "${u:+a}""#, "<d><><d><x><><a><a><>"),
        (
            r#"p ${u:=new} $u ${w:-${z:-deep}} ${w:-a b} ${w:-"a b"} "${w:-a b}" "${w:-}""#,
            "<new><new><deep><a><b><a b><a b><>",
        ),
        (
            "f=/a/b.tar.gz; p ${f#*/} ${f##*/} ${f%.*} ${f%%.*} ${f%x} ${#f}",
            "<a/b.tar.gz><b.tar.gz></a/b.tar></a/b></a/b.tar.gz><11>",
        ),
        ("v=300s; p ${v%s} ${v%[a-z]} ${v#[!0-2]} ${v%%[[:digit:]]?} ${v#pod/}", "<300><300><00s><30><300s>"),
        (r#"v='a*b'; s='*'; p ${v#a"$s"} "${v##a$s}" ${v%\*b}"#, "<b><><a>"),
        (
            "v=a.b.c; p ${v/./-} ${v//./-} ${v//.} ${v/#a/x} ${v/%c/x} ${v/b*/x} ${v//[ac]/_}",
            "<a-b.c><a-b-c><abc><x.b.c><a.b.x><a.x><_.b._>",
        ),
        (r"v=a/b; w='x y'; p ${v//\//:} ${v/b/c/d} ${w// /,}", "<a:b><a/c/d><x,y>"),
        (
            r#"v=abcdef; p ${v:2} ${v:1:3} ${v: -2} ${v:1:-2} ${v::2} "${v:9}" ${v:1+1:1}"#,
            "<cdef><bcd><ef><bcd><ab><><c>",
        ),
        ("v=aBc; p ${v^^} ${v,,} ${v^}; n=v; p ${!n}", "<ABC><abc><ABc><aBc>"),
        (
            r#"a=(x 'y z' w); p "${a[@]}" ${#a[@]} $a "${a[1]}" ${a[-1]} ${!a[@]} ${#a[1]} "${a[7]}""#,
            "<x><y z><w><3><x><y z><w><0><1><2><3><>",
        ),
        (
            r#"a=(); a+=(k{1..2}); a[5]=f; a+=(g); unset 'a[0]'; p ${!a[@]} "${a[@]/k/z}" "${a[*]}""#,
            "<1><5><6><z2><f><g><k2 f g>",
        ),
        (r#"a=(a b c d); p "${a[@]:1:2}" "${a[@]%b}"; a=(); p "${a[@]}" ${#a[@]}"#, "<b><c><a><><c><d><0>"),
        (
            r#"declare -A m=([one]=1 ['t w']=2); k=one; m[$k]+=0; p ${m[$k]} "${m[t w]}" ${#m[@]} $((m[one] + 1))"#,
            "<10><2><2><11>",
        ),
        (
            r#"f() { p $# "$@" "$*" "${@:2}" "x$@y"; shift 2; p "$1" "${2:-none}"; }; f a 'b c' d"#,
            "<3><a><b c><d><a b c d><b c><d><xa><b c><dy><d><none>",
        ),
    ]);
}

#[test]
fn quoting_and_splitting_agree_with_bash() {
    assert_agrees_with_bash(&[
        (r#"v='a  b'; p $v "$v" '$v' \$v x$v"y" a\ b"#, "<a><b><a  b><$v><$v><xa><by><a b>"),
        (r#"e=; p $e "$e" '' $e$e ""$e; s=' '; p a${s}b "$s""#, "<><><><a><b>< >"),
        (r#"v=' a '; p x${v}y $v; f() { p "$@"; p $#; }; f"#, "<x><a><y><a><0>"),
        (r#"p "a\"b" 'a\b' "a\b" "it's" $'a\tb'"#, "<a\"b><a\\b><a\\b><it's><a\tb>"),
        (
            "v=a,b,,c,; IFS=,; p $v x,y; IFS=', '; v='a , b  c'; p $v; unset IFS; p $v",
            "<a><b><><c><x,y><a><b><c><a><,><b><c>",
        ),
        (r"IFS=$'\n\t'; v='a b'; p $v $(seq 2)", "<a b><1><2>"),
        (
            r#"a=(x y); p "$(IFS=,; echo "${a[*]}")" "${a[*]}" $(echo a  b) "$(echo 'a  b')" `echo c`"#,
            "<x,y><x y><a><b><a  b><c>",
        ),
        (
            r#"v=a,b,c; IFS=, read -r x y <<< "$v"; p $x $y $v; IFS=, read -ra l <<< "$v"; p ${l[2]}"#,
            "<a><b,c><a,b,c><c>",
        ),
        (r#"read a b c <<< '  one   two '; p "$a" "$b" "$c""#, "<one><two><>"),
        (r#"v='a b'; w=$v; w+=' c'; export x=$v; p "$w" "$x""#, "<a b c><a b>"),
    ]);
}

#[test]
fn conditions_agree_with_bash() {
    assert_agrees_with_bash(&[
        (
            "[ 3 -lt 5 ] && p a; [ a = b ] || p b; test -z '' && p c; [ ! -n '' ] && p d; [ x ] && p e",
            "<a><b><c><d><e>",
        ),
        (
            "[ 1 = 1 -a 2 = 3 ] || p a; [ 1 = 2 -o 3 = 3 ] && p b; [ ab = 'a*' ] || p c; ! [ 1 -eq 2 ] && p d",
            "<a><b><c><d>",
        ),
        (r#"v=kafka1; [[ $v == kafka* ]] && p a; [[ $v == "kafka*" ]] || p b; [[ $v != *[2-9] ]] && p c"#, "<a><b><c>"),
        (
            "[[ 1 = 2 && 1 = 1 || 2 = 2 ]] && p a; [[ 1 = 1 || 1 = 2 && 2 = 3 ]] && p b; [[ ! ( a < b ) ]] || p c",
            "<a><b><c>",
        ),
        ("n=2; [[ n+1 -eq 3 ]] && p a; false && p no || p b; true || p no && p c", "<a><b><c>"),
        ("if false; then p a; elif [ 1 -gt 0 ]; then p b; else p c; fi", "<b>"),
        (
            r#"for v in ab c.d '*' x; do case $v in a?|z) p 1;; *.*) p 2;; "*") p 3;; *) p 4;; esac; done"#,
            "<1><2><3><4>",
        ),
    ]);
}

#[test]
fn loops_and_functions_agree_with_bash() {
    assert_agrees_with_bash(&[
        ("for i in {3..1}; do p $i; done; for i in $(seq 5 -2 1) $(seq 2 1); do p $i; done", "<3><2><1><5><3><1>"),
        (
            "for ((i = 3; i > 0; i--)); do p $i; done; p $i; for ((i = 0, j = 9; i < j; i += 3, j--)); do p $i$j; done",
            "<3><2><1><0><09><38><67>",
        ),
        ("i=0; while [ $i -lt 2 ]; do p $i; i=$((i + 1)); done; until ((i-- == 0)); do p $i; done", "<0><1><1><0>"),
        ("i=0; while true; do ((++i > 2)) && break; p $i; done; for ((;;)); do p x; break; done", "<1><2><x>"),
        (
            "for i in 1 2 3; do for j in a b; do [ $i = 1 ] && continue 2; [ $i = 3 ] && break 2; p $i$j; done; done",
            "<2a><2b>",
        ),
        ("x=1; g() { p $x; x=3; }; f() { local x=$((x + 1)); g; p $x; }; f; p $x", "<2><3><1>"),
        (
            "f() { for i in 1 2; do return 1; done; p no; }; f || p failed; g() { for a; do p $a; done; }; g x y",
            "<failed><x><y>",
        ),
        ("x=1; f() { p $x; }; x=2 f; (x=3; exit; p no); y=$(x=4); p $x; { x=5; }; p $x; exit; p no", "<2><1><5>"),
        ("f() { while getopts ab: o; do p $o; done; shift $((OPTIND - 1)); p $1; }; f -a -b 7 rest", "<a><b><rest>"),
    ]);
}

#[test]
fn unknown_values_stay_unknown_and_are_not_split() {
    for (script, expected) in [
        (r#"v="a $U ${W%x y}"; p $v"#, "<a><${U}><${W%x y}>"),
        ("p $((U + 1)) $((1 / 0)) $((08)) $((0 && U)) $((U || 1))", "<$((U + 1))><$((1 / 0))><$((08))><0><1>"),
        ("i=1; ((U && i++)); p $i; j=1; ((j += $U)); p $j", "<${i}><${j}>"),
        ("l=$A,$B,; p ${l%,} ${#l}", "<${A},${B}><${#l}>"),
        ("a=($U); p ${#a[@]}; a=(k$U z); p ${#a[@]} ${a[U]}", "<${#a[@]}><2><${a[U]}>"),
        ("[ $U = a ] && p a; [[ $U = a || 1 = 1 ]] && p b; case $U in *) p c;; esac", "?<b>?"),
        ("for ((i = 0; i < U; i++)); do p $i; done; while [ $U ]; do p w; done", "<${i}><w>"),
    ] {
        assert_eq!(Printer::of(script).out, expected, "{script}");
    }
}

#[test]
fn loops_and_expansions_report_their_limits() {
    let nested = |open: &str, close: &str| format!("{}1{}", open.repeat(100), close.repeat(100));
    for (script, expected) in [
        ("p {1..9223372036854775807}".to_owned(), "only the first 100 values"),
        (format!("p {}", "{a,b}".repeat(60)), "only the first 100 values"),
        ("p $(seq 101)".to_owned(), "only the first 100 values"),
        ("for ((i = 0; i < 101; i++)); do a+=(x); done".to_owned(), "only the first 100 values"),
        ("for ((i = 0; i >= 0; i++)); do :; done".to_owned(), "only the first 10000 values"),
        ("until false; do :; done".to_owned(), "only the first 10000 values"),
        ("a=x; for i in {1..40}; do a=$a$a; done".to_owned(), "`a` is longer than 20000 bytes"),
        ("a=x; for i in {1..10}; do a=$a$a; done; p ${a//x/$a}".to_owned(), "too long"),
        ("a=a+a; p $((a))".to_owned(), "nested more than 32 deep"),
        (format!("p $(({}))", nested("(", ")")), "nested more than 32 deep"),
        (format!("p {}", nested("${a:-", "}")), "nested more than 32 deep"),
        (format!("p {}", nested("{a,", "}")), "nested more than 32 deep"),
    ] {
        let limits = Printer::of(&script).limits;
        assert!(limits.iter().any(|limit| limit.contains(expected)), "{script}: {limits:?}");
    }
    assert_eq!(Printer::of("p {1..100}; for ((i = 0; i < 10000; i++)); do :; done").limits, [""; 0]);
}

#[test]
fn malformed_expansions_do_not_panic() {
    let pieces =
        ["", "a", "é", "#", "!", "@", "[", "]", "[é]", "[-9]", ":", "-", "/", "%", "^", "9223372036854775807", "*"];
    for first in pieces {
        for second in pieces {
            let texts = pieces.map(|third| format!("{first}{second}{third}"));
            let script: String =
                texts.iter().map(|it| format!("p ${{{it}}} ${{a{it}}} $((a{it})) {{1..{it}}}\n")).collect();
            Printer::of(&format!("a=(é 2)\n{script}"));
        }
    }
}
