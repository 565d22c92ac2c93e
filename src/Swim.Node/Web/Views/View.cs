using System.ComponentModel;
using Microsoft.AspNetCore.Components;

namespace Swim.Node.Web.Views;

/// <summary>
/// Provides the base class for the dashboard's components. The components are public only because Razor requires it, and aren't intended to
/// be used from your code.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class View : ComponentBase
{
    [CascadingParameter]
    private protected Page Page { get; set; } = null!;

    /// <summary>The context of the request. It is available on every page except the login page.</summary>
    private protected Visit Visit => Page.Visit!;

    private protected PageClock Clock => Visit.Clock;

    /// <summary>The address of the current screen, without a dialog.</summary>
    private protected PageAddress Here => field ??= Visit.Address.WithoutDialog;

    /// <summary>Returns the value for <c>aria-current</c>. Razor omits the attribute if the value is null.</summary>
    private protected static string? Current(bool isCurrent) => isCurrent ? "true" : null;
}
