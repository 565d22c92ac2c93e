# shellcheck shell=bash
# Sourced by the checks, which are limited by processor time. Benchmarks keep the runtime's defaults.

# Compilers and test hosts end before profiling their code has paid.
export DOTNET_TieredPGO=0

# A thread that spins while it waits for work takes the processor from the simulations.
export DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0

# The JIT postpones optimizing while new methods keep being called, which in tests is nearly always. With these settings it optimizes
# a method after 1,024 calls (the value is hexadecimal).
export DOTNET_TC_CallCountingDelayMs=0 DOTNET_TC_CallCountThreshold=400

# Write protection remaps memory for each method that the JIT compiles, which costs short-lived processes a tenth of their CPU time.
export DOTNET_EnableWriteXorExecute=0
