city: Oslo
