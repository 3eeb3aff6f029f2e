# shellcheck shell=bash
# Fetches Kafka's jars. The caller sets `root` to the checkout, and has sourced tests/prerequisites.sh.

# shellcheck disable=SC2034  # The callers read it.
newest_kafka=4.4.0
export MAVEN_OPTS=-XX:TieredStopAtLevel=1

# Usage: fetch_kafka VERSION
# Sets `jars` to a directory with that release's jars.
fetch_kafka() {
  [[ $1 =~ ^[0-9]+\.[0-9]+\.[0-9]+$ ]] || { echo "\`$1\` is not a Kafka version such as $newest_kafka" >&2; exit 2; }
  needs java javac
  javac --release 17 --version >/dev/null 2>&1 || skip "JDK 17 or later is missing"
  jars=${root:?}/target/kafka-jars/$1
  [ ! -d "$jars" ] || return 0

  needs mvn
  download "Kafka $1" mvn -q -B -f "$root/tests/external/lockstep/pom.xml" dependency:copy-dependencies \
    -Dkafka.version="$1" -DoutputDirectory="$jars.partial"
  mv "$jars.partial" "$jars"
}

# Downloads Javassist, and sets `javassist` to its jar.
fetch_javassist() {
  needs mvn
  javassist=$root/target/hosted/javassist.jar
  [ -f "$javassist" ] || download Javassist mvn -q -B dependency:copy -Dartifact=org.javassist:javassist:3.30.2-GA \
    -Dmdep.stripVersion -DoutputDirectory="${javassist%/*}"
}

# Downloads JaCoCo's agent and command line into $jacoco.
fetch_jacoco() {
  local artifact
  needs python3 mvn
  jacoco=$root/target/lockstep/jacoco
  for artifact in agent:0.8.13:jar:runtime cli:0.8.13:jar:nodeps; do
    [ -f "$jacoco/org.jacoco.${artifact%%:*}-${artifact##*:}.jar" ] ||
      download JaCoCo mvn -q -B dependency:copy -Dartifact="org.jacoco:org.jacoco.$artifact" -Dmdep.stripVersion \
        -DoutputDirectory="$jacoco"
  done
}

# Usage: print_coverage CLASS_LIST DIRECTORY
# Prints the branch coverage in DIRECTORY/jacoco.exec. Both paths must be absolute.
print_coverage() {
  local jar
  sed 's|\.|/|g; s|$|.class|' "$1" >"$2/files"
  mkdir "$2/classes"
  for jar in "$jars"/kafka*.jar; do (cd "$2/classes" && jar xf "$jar" "@$2/files"); done
  java -jar "$jacoco/org.jacoco.cli-nodeps.jar" report "$2/jacoco.exec" --quiet --classfiles "$2/classes" \
    --xml "$2/jacoco.xml"
  python3 "$root/tests/external/lockstep/branches.py" "$2/jacoco.xml"
}
