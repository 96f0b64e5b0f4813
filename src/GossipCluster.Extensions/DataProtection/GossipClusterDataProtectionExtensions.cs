using System.Xml.Linq;
using GossipCluster.Client;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.Repositories;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Stores the keys of ASP.NET Core Data Protection in the registered <see cref="IGossipCluster"/>.</summary>
public static class GossipClusterDataProtectionExtensions
{
    /// <summary>Stores the keys in a grow-only set. If instances create keys on both sides of a split, all of them are kept.</summary>
    /// <param name="builder">The settings of Data Protection.</param>
    /// <param name="name">The key of the set in the bucket <c>data-protection</c> of the type <c>gsets</c>.</param>
    /// <remarks>Everybody who may read that bucket or a backup can read the keys, unless you also call a method such as <c>ProtectKeysWithCertificate</c>.</remarks>
    public static IDataProtectionBuilder PersistKeysToGossipCluster(this IDataProtectionBuilder builder, string name = "keys")
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        builder.Services.AddOptions<KeyManagementOptions>().Configure<IGossipCluster>((options, store) => options.XmlRepository = new KeyRepository(store.GrowOnlySets, name));
        return builder;
    }

    /// <summary>Task.Run leaves the caller's synchronization context, which is blocked.</summary>
    private sealed class KeyRepository(GrowOnlySetType sets, string name) : IXmlRepository
    {
        private const string Bucket = "data-protection";

        public IReadOnlyCollection<XElement> GetAllElements() => [.. Task.Run(() => sets.ReadAsync(Bucket, name)).GetAwaiter().GetResult().Value!.Select(XElement.Parse)];

        public void StoreElement(XElement element, string friendlyName) =>
            Task.Run(() => sets.AddAsync(Bucket, name, [element.ToString(SaveOptions.DisableFormatting)])).GetAwaiter().GetResult();
    }
}
