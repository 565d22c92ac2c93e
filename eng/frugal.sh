# shellcheck shell=bash
# Sourced by the checks, which are limited by processor time. Benchmarks keep the runtime's defaults.

# Compilers and test hosts end before profiling their code has paid.
export DOTNET_TieredPGO=0

# A thread that spins while it waits for work takes the processor from the simulations.
export DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
