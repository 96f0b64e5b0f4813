using System.Runtime.CompilerServices;
using GossipCluster.Client;

namespace GossipCluster.Offline.Tests.EditPairs;

/// <summary>A class of documents, with the changes that are tried on it.</summary>
internal abstract class Subject
{
    public List<Change> Changes { get; } = [];

    public abstract Type Class { get; }

    public abstract object Create();

    public abstract Task EditAsync(DocumentType documents, string bucket, string key, Func<object, object> edit);

    public abstract Task EditAsync(OfflineBucket bucket, string key, Func<object, object> edit);
}

/// <inheritdoc/>
internal sealed class Subject<T>(Func<T> create) : Subject
    where T : class
{
    public override Type Class => typeof(T);

    public override object Create() => create();

    public override Task EditAsync(DocumentType documents, string bucket, string key, Func<object, object> edit) =>
        documents.EditAsync<T>(bucket, key, value => (T)edit(value), cancel: TestContext.Current.CancellationToken);

    public override Task EditAsync(OfflineBucket bucket, string key, Func<object, object> edit) =>
        bucket.EditAsync<T>(key, value => (T)edit(value), cancel: TestContext.Current.CancellationToken);

    public Subject<T> With(string place, Func<T, int, T> change, [CallerArgumentExpression(nameof(change))] string code = "")
    {
        Changes.Add(new Change(place, code, (value, author) => change((T)value, author)));
        return this;
    }

    public Subject<T> Do(string place, Action<T, int> change, [CallerArgumentExpression(nameof(change))] string code = "")
    {
        return With(place, InPlace, code);

        T InPlace(T value, int author)
        {
            change(value, author);
            return value;
        }
    }
}
