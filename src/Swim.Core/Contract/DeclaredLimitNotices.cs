namespace Swim.Core.Contract;

/// <summary>Reports a member that is too old to enforce the limits that workers declare.</summary>
internal sealed record LimitsNotEnforced(string Member) : Notice;
