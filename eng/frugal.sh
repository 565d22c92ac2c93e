# shellcheck shell=bash
# Sourced by the checks, which are limited by processor time. Benchmarks keep the runtime's defaults.

# Compilers and test hosts end before profiling their code has paid.
export DOTNET_TieredPGO=0

# A thread that spins while it waits for work takes the processor from the simulations.
export DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0

# By default, no method is optimized while new ones keep being called, and then each that was called 30 times. Tests always call new
# ones. With these, a method is optimized as soon as it was called 1,024 times (the value is hexadecimal).
export DOTNET_TC_CallCountingDelayMs=0 DOTNET_TC_CallCountThreshold=400
