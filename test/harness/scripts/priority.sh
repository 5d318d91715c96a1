# Sourced by the scripts that start a process in a new session.

# Usage: set_session_priority PID
#
# If this script has a negative nice value, gives it to the session of PID. With autogroup scheduling, the kernel
# divides the CPU among sessions, and an inherited nice value counts only within a session.
set_session_priority() {
  local value
  value=$(nice)
  [ "$value" -ge 0 ] || [ ! -e "/proc/$1/autogroup" ] || echo "$value" >"/proc/$1/autogroup"
}
